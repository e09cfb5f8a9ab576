/** The `Quorum.Describe` call, which identifies the controller at an address. */
import { status } from '@grpc/grpc-js'
import type { ServiceError } from '@grpc/grpc-js'
import type { VoterDirectory } from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { headersFor } from '../call-headers.ts'
import { decodeControllerDescription } from '../gen/raft.ts'
import type { ControllerDescription } from '../gen/raft.ts'
import { dial } from '../grpc-client.ts'
import type { DialDeps } from '../grpc-client.ts'
import type { NodeAddress } from '../node-address.ts'
import { decodeProto, WireDecodeError } from '../proto-runtime.ts'
import { passThrough } from '../service-provider.ts'
import { DESCRIBE_PATH } from './exchange.ts'

export type { ControllerDescription }

const TIMEOUT_MS = 3_000

interface Self {
  readonly clusterId: string
  readonly nodeId: NodeId
}

export function descriptionOf({ clusterId, nodeId }: Self, voters: VoterDirectory<NodeAddress>): ControllerDescription {
  const controllers = [...new Set([...voters.set.ids, ...voters.contacts])].flatMap((id) => {
    const address = id === nodeId ? undefined : voters.addressOf(id)
    return address === undefined ? [] : [{ nodeId: id, host: address.host, port: address.port }]
  })
  const { record, set, log = null } = voters
  const progress = voters.progress()
  return { clusterId, nodeId, isDynamic: record !== null, isOnlyVoter: set.isOnly(nodeId), controllers, log, progress }
}

/** Never rejects. The error is the reason, for the operator. Aborting `signal` ends the call. */
export function describeController(
  address: NodeAddress,
  self: Self,
  deps: DialDeps,
  signal: AbortSignal,
): Promise<Result<ControllerDescription, string>> {
  if (signal.aborted) return Promise.resolve(failure('the node is stopping'))
  return new Promise((resolve) => {
    const cancel = (): void => call.cancel()
    const channel = dial(address, deps, cancel)
    const timer = deps.scheduler.after(TIMEOUT_MS, cancel)
    signal.addEventListener('abort', cancel)
    const call = channel.client.makeUnaryRequest<Buffer, Buffer>(
      DESCRIBE_PATH,
      passThrough,
      passThrough,
      Buffer.alloc(0),
      headersFor(self),
      (error, reply) => {
        timer.cancel()
        signal.removeEventListener('abort', cancel)
        channel.close()
        resolve(error === null ? decoded(reply!) : failure(reasonOf(error)))
      },
    )
  })
}

function decoded(reply: Buffer): Result<ControllerDescription, string> {
  try {
    return success(decodeProto(decodeControllerDescription, reply))
  } catch (error) {
    if (!(error instanceof WireDecodeError)) throw error
    return failure(`malformed response: ${error.message}`)
  }
}

function reasonOf({ code, details }: ServiceError): string {
  if (code === status.UNIMPLEMENTED)
    return 'the listener does not serve the quorum, or the node runs a version without a dynamic quorum'
  if (code === status.CANCELLED) return 'no response'
  return details
    .replace(/^No connection established\. Last error: (Error: )?/, '')
    .replace(/\.? Resolution note:.*$/, '')
}
