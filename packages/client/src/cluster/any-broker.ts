/** Connects to any broker. Prefers an open connection, then known brokers, then `bootstrap.servers` (KIP-899). */
import type { Random, Scheduler, TimerHandle } from '@kavka/kernel'
import type { ClientConfig } from '../config/client-keys.ts'
import { addressText } from '../connection/broker-address.ts'
import type { BrokerAddress } from '../connection/broker-address.ts'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { isRetriable } from './retriable.ts'
import type { ClusterView } from './cluster-view.ts'
import type { ConnectionPool } from './connection-pool.ts'

/** The time after which the next address is tried in parallel. */
const STAGGER_MS = 500

export interface AnyBrokerDeps {
  readonly config: ClientConfig
  readonly bootstrap: readonly BrokerAddress[]
  readonly cluster: ClusterView
  readonly pool: ConnectionPool
  readonly scheduler: Scheduler
  readonly random: Pick<Random, 'below'>
  /**
   * The last leader or coordinator that rejected a request or did not respond, or -1. It is asked last, because a
   * broker that is isolated from the controller keeps returning its stale metadata.
   */
  readonly suspectId: number
}

/** Rejects with the last address's error if no broker is reachable. */
export async function connectToAny({
  config,
  bootstrap,
  cluster,
  pool,
  scheduler,
  random,
  suspectId,
}: AnyBrokerDeps): Promise<BrokerConnection> {
  const { brokers } = cluster
  const others = brokers.filter(({ nodeId }) => nodeId !== suspectId)
  const hasAlternative = others.length > 0 && others.length < brokers.length
  // A bootstrap address may be another name for the suspect.
  const connected = pool.leastLoaded(hasAlternative ? others : [...brokers, ...bootstrap])
  if (connected !== null) return connected
  const usesBootstrap = brokers.length === 0 || config.metadataRecoveryStrategy === 'rebootstrap'
  return connectToFastest(
    pool,
    scheduler,
    withoutRepeats([...fromRandomStart(others, random), ...brokers, ...(usesBootstrap ? bootstrap : [])]),
  )
}

/**
 * As `connectToFirst`, but an unresponsive broker delays the next address only briefly. Slower attempts continue in the
 * pool.
 */
export function connectToFastest(
  pool: ConnectionPool,
  scheduler: Scheduler,
  candidates: readonly BrokerAddress[],
): Promise<BrokerConnection> {
  const errors: Error[] = []
  let [started, failed] = [0, 0]
  let timer: TimerHandle | null = null
  return new Promise<BrokerConnection>((resolve, reject) => {
    const startNext = (): void => {
      timer?.cancel()
      if (started === candidates.length) return
      const index = started++
      if (started < candidates.length) timer = scheduler.after(STAGGER_MS, startNext)
      pool.get(candidates[index]!).then(resolve, (error: Error) => {
        errors[index] = error
        if (!isRetriable(error)) reject(error)
        else if (++failed === candidates.length) reject(errors.at(-1)!)
        else startNext()
      })
    }
    startNext()
  }).finally(() => {
    started = candidates.length
    timer?.cancel()
  })
}

/** Rejects with the last address's error if none is reachable. */
export async function connectToFirst(
  pool: ConnectionPool,
  candidates: readonly BrokerAddress[],
): Promise<BrokerConnection> {
  let last: unknown
  for (const address of candidates) {
    try {
      return await pool.get(address)
    } catch (error) {
      if (!isRetriable(error)) throw error
      last = error
    }
  }
  throw last
}

function fromRandomStart<T>(list: readonly T[], random: Pick<Random, 'below'>): readonly T[] {
  if (list.length < 2) return list
  const start = random.below(list.length)
  return [...list.slice(start), ...list.slice(0, start)]
}

function withoutRepeats(addresses: readonly BrokerAddress[]): readonly BrokerAddress[] {
  return [...new Map(addresses.map((address) => [addressText(address), address])).values()]
}
