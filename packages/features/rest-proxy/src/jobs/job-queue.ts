/**
 * Takes jobs from some topics for the workers of one user. The queue is one member of the share group. It has a
 * session for each request whose jobs are not acknowledged yet.
 */
import { KafkaClient, ShareMembership } from '@kavka/client'
import type { DecodeLimit, SharePartition } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import { sleep } from '@kavka/kernel'
import type { ConsumerSlots } from '../requests/consumer-slots.ts'
import { findTopic } from '../requests/find-topic.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { JobSession } from './job-session.ts'
import type { AcquiredJobs, Job } from './job-session.ts'

export interface QueueOptions {
  readonly client: HttpClient
  readonly group: string
  readonly topics: readonly string[]
}

export interface QueueDeps extends ProxyDeps {
  readonly slots: ConsumerSlots
}

export interface Wanted {
  readonly recordsMax: number
  readonly timeoutMs: number
  readonly signal: AbortSignal
  /** Limits the jobs that are decoded at once. */
  readonly limit: DecodeLimit
}

export interface TakenJobs {
  readonly jobs: readonly Job[]
  /** The acquired jobs beyond the limit. */
  readonly rest: readonly AcquiredJobs[]
}

interface Pooled {
  readonly session: JobSession
  readonly freeSlot: () => void
  isTaking: boolean
  usedMs: number
}

/** An idle member keeps its assigned partitions from the group's native members, so it leaves soon. */
const IDLE_MS = 5_000
/** The first request waits this long for the group to initialize its partitions. */
const START_WAIT_MS = 15_000
/** The leaders are asked in rotation. Asking all of them at once would acquire more jobs than the worker wants. */
const ROTATION_MS = 300
/** The first fetch waits while the leader loads the state of its share partitions. */
const LOAD_WAIT_MS = 200
const RETRY_MS = 50

export class JobQueue {
  readonly options: QueueOptions
  readonly #deps: QueueDeps
  readonly #kafka: KafkaClient
  readonly #membership: ShareMembership
  readonly #pool = new Map<string, Pooled>()
  #failure: Error | null = null
  #hasStarted = false
  #rotation = 0

  constructor(options: QueueOptions, deps: QueueDeps) {
    this.options = options
    this.#deps = deps
    this.#kafka = this.#openClient()
    this.#membership = new ShareMembership(
      this.#kafka,
      { groupId: options.group, rack: '', topics: options.topics },
      { changed: () => {}, failed: (error) => (this.#failure = error) },
    )
    void this.#membership.keep()
  }

  /** The membership has ended with an error, such as a group of another type. */
  get hasFailed(): boolean {
    return this.#failure !== null
  }

  session(id: string): JobSession | null {
    return this.#pool.get(id)?.session ?? null
  }

  async take(wanted: Wanted): Promise<TakenJobs & { readonly session: JobSession }> {
    const pooled = this.#freeSession()
    pooled.isTaking = true
    try {
      return { session: pooled.session, ...(await this.#acquire(pooled.session, wanted)) }
    } catch (error) {
      // This frees the slot, and releases any jobs that were acquired before the error.
      if (this.#pool.has(pooled.session.id)) this.#closeSession(pooled)
      throw error
    } finally {
      pooled.isTaking = false
      pooled.usedMs = this.#deps.scheduler.monotonicMs()
    }
  }

  /** Closes the idle sessions, and returns whether any session remains. */
  expire(): boolean {
    const nowMs = this.#deps.scheduler.monotonicMs()
    for (const pooled of this.#pool.values()) {
      if (pooled.isTaking || pooled.session.isBusy) pooled.usedMs = nowMs
      else if (nowMs - pooled.usedMs >= IDLE_MS) this.#closeSession(pooled)
    }
    return this.#pool.size > 0
  }

  /** The coordinator expires a member that could not leave. */
  async close(): Promise<void> {
    for (const pooled of this.#pool.values()) this.#closeSession(pooled)
    await this.#membership.leave().catch(() => {})
    this.#kafka.close()
  }

  #openClient(): KafkaClient {
    return new KafkaClient(...this.#deps.clients.argumentsFor(this.options.client, 'fetch', {}))
  }

  #freeSession(): Pooled {
    const free = this.#pool.values().find(({ isTaking, session }) => !isTaking && !session.isBusy)
    if (free !== undefined) return free
    const freeSlot = this.#deps.slots.take(this.options.client.principal.name, 'jobs')
    const session = new JobSession(this.options.group, this.#openClient())
    const pooled = { session, freeSlot, isTaking: false, usedMs: 0 }
    this.#pool.set(session.id, pooled)
    return pooled
  }

  #closeSession({ session, freeSlot }: Pooled): void {
    this.#pool.delete(session.id)
    session.close()
    freeSlot()
  }

  /** Reads every partition, whatever the assignment, because a worker may reach only this node. */
  async #acquire(session: JobSession, { recordsMax, timeoutMs, signal, limit }: Wanted): Promise<TakenJobs> {
    const { scheduler, clients } = this.#deps
    const startMs = scheduler.monotonicMs()
    const jobs: Job[] = []
    const rest: AcquiredJobs[] = []
    let count = 0
    const isAssigned = (topicId: string, partition: number): boolean =>
      this.#membership.assignment.some((topic) => topic.topicId === topicId && topic.partitions.includes(partition))
    // The first round does not wait, so that it collects the available jobs of all leaders.
    for (let isFirst = true; !signal.aborted; isFirst &&= !this.#hasStarted) {
      if (this.#failure !== null) throw this.#failure
      const isThrottled = clients.throttleMs(this.options.client, 'fetch') > 0
      const hasJoined = this.#hasStarted || this.#membership.assignment.some(({ partitions }) => partitions.length > 0)
      const known = isThrottled ? [] : await this.#leaders(session.kafka)
      const leaders = hasJoined ? known : []
      let isComplete = leaders.length > 0
      for (const [brokerId, partitions] of leaders) {
        if (count >= recordsMax || signal.aborted || (count > 0 && !isFirst)) break
        const leftMs = Math.min(startMs + timeoutMs - scheduler.monotonicMs(), ROTATION_MS / leaders.length)
        const waitMs = !this.#hasStarted ? LOAD_WAIT_MS : isFirst ? 0 : Math.max(0, Math.ceil(leftMs))
        const acquired = await session.acquire(brokerId, partitions, {
          recordsMax: recordsMax - count,
          waitMs,
          isAssigned,
        })
        for (const one of acquired.jobs) {
          for (const job of await session.decode(one, limit)) jobs.push(job)
          if (one.records.count > 0) rest.push(one)
        }
        count = rest.reduce((sum, { records }) => sum + records.count, jobs.length)
        isComplete &&= acquired.isComplete
      }
      const elapsedMs = scheduler.monotonicMs() - startMs
      this.#hasStarted ||= isComplete || (hasJoined && elapsedMs >= START_WAIT_MS)
      const limitMs = this.#hasStarted || isThrottled ? timeoutMs : Math.max(timeoutMs, START_WAIT_MS)
      if (count > 0 || elapsedMs >= limitMs) break
      if (!isComplete) await sleep(scheduler, RETRY_MS)
    }
    return { jobs, rest }
  }

  async #leaders(kafka: KafkaClient): Promise<readonly (readonly [number, readonly SharePartition[]])[]> {
    const partitions: (SharePartition & { readonly leaderId: number })[] = []
    for (const topic of this.options.topics) {
      const { topicId, partitions: views } = await findTopic(kafka, topic)
      for (const { partition, leaderId } of views)
        if (leaderId >= 0) partitions.push({ topic, topicId, partition, leaderId })
    }
    const leaders = [...Map.groupBy(partitions, ({ leaderId }) => leaderId)]
    const first = this.#rotation++ % Math.max(1, leaders.length)
    return [...leaders.slice(first), ...leaders.slice(0, first)]
  }
}
