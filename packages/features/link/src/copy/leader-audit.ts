/** A leader that the source has replaced without its knowledge returns no error, and its log seems idle. */
import { topicPartitionName } from '@kavka/protocol'
import type { MetadataResponse } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from '../source/source.ts'
import type { LedPartition } from './led-partition.ts'
import type { ConfirmedLeader, Route } from './route.ts'

type SourceLeader = Omit<ConfirmedLeader, 'timeMs'>

const INTERVAL_MS = 5_000
/** Limits the load on a large source, while all partitions have a recent confirmation. */
const BROKERS_PER_ROUND = 3

export class LeaderAudit {
  readonly #ports: LinkPorts
  readonly #source: Source
  #dueMs = -Infinity
  #isRunning = false
  #rounds = 0
  #hasRun = false

  constructor(ports: LinkPorts, source: Source) {
    this.#ports = ports
    this.#source = source
  }

  /** Until then, the source's client can read the metadata of a fenced broker, although others are reachable. */
  get hasRun(): boolean {
    return this.#hasRun
  }

  /** The lag of a new partition is unknown until its first audit. */
  expedite(): void {
    this.#dueMs = -Infinity
  }

  tick(partitions: Iterable<LedPartition>): void {
    if (this.#isRunning || this.#ports.scheduler.monotonicMs() < this.#dueMs) return
    this.#isRunning = true
    this.#dueMs = this.#ports.scheduler.monotonicMs() + INTERVAL_MS
    void attempt(() => this.#audit([...partitions].filter(({ isCopying }) => isCopying))).then(({ ok }) => {
      this.#isRunning = false
      this.#hasRun = true
      // The committed records of a stale broker are valid, and a failing source may have no other broker.
      if (!ok) this.#source.client.restrictTo([])
    })
  }

  async #audit(partitions: readonly LedPartition[]): Promise<void> {
    const timeMs = this.#ports.calendar.wallMs()
    const routes = partitions.map(({ route }) => route)
    const names = new Set(partitions.map(({ view }) => view.topicPartition.topic))
    const brokers = await this.#source.reachFresh()
    // The metadata of a broker can stall although it is not fenced, so one response confirms nothing.
    const needsAll =
      brokers.length <= BROKERS_PER_ROUND ||
      partitions.some(({ confirmedLeader: known }) => known === null || timeMs - known.timeMs > 2 * INTERVAL_MS)
    const start = (this.#rounds++ * BROKERS_PER_ROUND) % brokers.length
    const asked = needsAll ? brokers : [...brokers, ...brokers].slice(start, start + BROKERS_PER_ROUND)
    const request = { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false }
    const listings = await Promise.all(
      asked.map(async ({ nodeId }) => {
        const connection = await this.#source.client.connectTo(nodeId)
        return leadersOf(await connection.request('Metadata', request, { timeoutMs: INTERVAL_MS }))
      }),
    )
    for (const [index, led] of partitions.entries()) {
      const leader = newestOf(listings.map((leaders) => leaders.get(led.name)))
      const { route, confirmedLeader: known } = led
      if (leader !== null && !needsAll && leader.epoch < known!.epoch) continue
      if (leader !== null && leader.brokerId >= 0) led.confirmLeader({ ...leader, timeMs })
      if (route === null || route !== routes[index]) continue
      // Kafka 2.8 and 3.0 list topic IDs, but fetch by name.
      if (leader?.topicId !== route.topicId) led.reroute(null)
      else if (leader.brokerId !== route.brokerId)
        led.fail(`Broker ${route.brokerId} of the source is not the leader of the partition`)
    }
  }
}

/** Null if the brokers differ in a way that the leader epoch does not order. */
function newestOf(listed: readonly (SourceLeader | undefined)[]): SourceLeader | null {
  const leaders = listed.filter((one) => one !== undefined)
  if (leaders.length < listed.length) return null
  const newest = leaders.reduce((best, one) => (one.epoch > best.epoch ? one : best))
  const isOrdered = leaders.every(
    ({ topicId, brokerId, epoch }) =>
      topicId === newest.topicId && (brokerId === newest.brokerId || epoch < newest.epoch),
  )
  return isOrdered ? newest : null
}

/** The route's broker has all records that the source had committed at this time. Null if that is unknown. */
export function confirmedMsOf({ confirmedLeader: known }: LedPartition, route: Route): number | null {
  if (known === null) return null
  return route.brokerId === known.brokerId || route.listedEpoch > known.epoch ? known.timeMs : null
}

function leadersOf({ topics }: MetadataResponse): Map<string, SourceLeader> {
  return new Map(
    topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map(({ partitionIndex, leaderId, leaderEpoch }) => [
        topicPartitionName({ topic: name!, partition: partitionIndex }),
        { topicId, brokerId: leaderId, epoch: leaderEpoch },
      ]),
    ),
  )
}
