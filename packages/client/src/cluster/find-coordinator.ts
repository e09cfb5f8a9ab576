/** Sends one FindCoordinator request in the format of the negotiated version. */
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { BrokerError, throwUnlessNone } from '../errors.ts'
import { ErrorCode } from '@kavka/protocol'

const coordinatorKeyTypes = { group: 0, transaction: 1, share: 2 } as const

/** A coordinator key: a group ID, a transactional ID or a share partition. */
export interface Coordinated {
  readonly type: keyof typeof coordinatorKeyTypes
  readonly key: string
}

export interface CoordinatorNode {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

const BATCHED_FROM = 4

export async function findCoordinator(
  connection: BrokerConnection,
  { type, key }: Coordinated,
  timeoutMs: number,
): Promise<CoordinatorNode> {
  const keyType = coordinatorKeyTypes[type]
  const response = await connection.request(
    'FindCoordinator',
    (version) =>
      version >= BATCHED_FROM ? { keyType, coordinatorKeys: [key] } : { key, ...(version > 0 ? { keyType } : {}) },
    { timeoutMs },
  )
  const found = response.coordinators[0] ?? response
  throwUnlessNone(found.errorCode, found.errorMessage)
  if (found.nodeId < 0) throw new BrokerError(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  return found
}
