/**
 * Orders the requests of one connection. Responses are sent in request order, and requests run concurrently only if
 * their effects keep that order. Clients therefore see the same order as with Kafka, which handles one request per
 * connection at a time. Sans-IO: the connection supplies requests and writes responses.
 */
import { assert, unlimitedReplyMemory } from '@kavka/kernel'
import type { ReplyMemory } from '@kavka/kernel'
import type { Lane, MemoryKind } from './memory/memory-pool.ts'
import type { RequestMemory } from './memory/request-memory.ts'
import { ReplyReservation } from './memory/response-memory.ts'
import type { ResponseMemory } from './memory/response-memory.ts'

/**
 * A request's concurrency class. A `produce` request appends synchronously when it starts, which preserves the order.
 * `fetch` requests run one at a time, so a peer that never reads keeps only one response in memory. An `alone` request
 * starts after all earlier requests have completed.
 */
export type Overlap = 'produce' | 'fetch' | 'alone'

/** Mutes the connection of a peer that has exceeded its quota. */
export interface Pause {
  readonly lengthMs: number
  /** Whether the throttle can end early, because the quota was removed or raised. */
  isSettled(): boolean
}

export type RequestOutcome =
  /** `sent` is called once the kernel has accepted the whole response, and never if the write fails. */
  | {
      readonly kind: 'reply'
      readonly buffers: readonly Buffer[]
      readonly sent?: (() => void) | undefined
      readonly pause?: Pause | null
    }
  | { readonly kind: 'silent'; readonly pause?: Pause | null }
  | { readonly kind: 'close'; readonly reason: string }

export interface PipelinedRequest {
  readonly overlap: Overlap
  /** The size of the request's frame, which stays in memory until the request completes. */
  readonly sizeBytes: number
  /** Set if the response can be large. The request then reserves memory for it in this lane. */
  readonly replyLane?: Lane | undefined
  /** Whether the request may be dropped if its client has stopped waiting for the response. */
  isDroppable?(): boolean
  /** Starts the request. A returned promise never rejects. */
  run(memory: ReplyMemory): RequestOutcome | Promise<RequestOutcome>
  /** Called after the response, if any, was passed to the socket. */
  replied(): void
}

export interface PipelineEvents {
  reply(buffers: readonly Buffer[], sent: (() => void) | undefined): void
  /** Close the connection after flushing the responses so far. */
  close(reason: string): void
  /** Called when the peer is throttled. No request is accepted until `resume` is called. */
  paused(pause: Pause): void
  /** Called when a request has completed, so there may be room for more requests. */
  progressed(): void
}

export interface PipelineMemory {
  readonly requests: Pick<RequestMemory, 'accept' | 'release'>
  readonly responses: Pick<ResponseMemory, 'add' | 'reserve'>
}

export interface WorkBudget {
  /** Returns true if a request may start now. Otherwise `later` is called once, when the budget has been renewed. */
  admit(overlap: Overlap, later: () => void): boolean
  /** Call this when the client closes the connection. A client that has long waited for its budget has timed out. */
  clientClosed(): 'timed-out' | 'done'
}

export interface PipelineOptions {
  readonly requestsMax: number
  /** The limit on request bytes in flight. The last accepted request may exceed it. */
  readonly requestBytesMax: number
  /** The limit on response bytes queued behind a fetch. A single response may exceed it. */
  readonly replyBytesMax: number
}

/**
 * `ended` means that the peer has half-closed the connection and may still be reading. `gone` means that the peer has
 * disconnected. As in Kafka, the peer's requests still take effect, so a member that disconnects right after LeaveGroup
 * still leaves its group.
 */
type PeerState = 'present' | 'ended' | 'gone'

/** `done` means that the response is ready but may wait behind earlier ones. */
export type RequestState = 'waiting' | 'running' | 'done'

interface Slot {
  readonly request: PipelinedRequest
  state: RequestState
  outcome: RequestOutcome | null
  /** Whether the frame counts toward the node's request memory. */
  isFrameCounted: boolean
  /** The size of a response that waits for earlier ones. */
  queuedBytes: number
  reservation: ReplyReservation | null
}

const SILENT: RequestOutcome = { kind: 'silent' }

export class Pipeline {
  readonly #options: PipelineOptions
  readonly #events: PipelineEvents
  readonly #memory: PipelineMemory
  readonly #budget: WorkBudget | undefined
  readonly #slots: Slot[] = []
  #requestBytes = 0
  #runningProduce = 0
  #runningFetch = 0
  #runningAlone = 0
  #peer: PeerState = 'present'
  #held = false
  #paused = false
  /** The work budget is used up. */
  #deferred = false
  #closed = false

  constructor(options: PipelineOptions, events: PipelineEvents, memory: PipelineMemory, budget?: WorkBudget) {
    assert(options.requestsMax > 0, 'a pipeline holds at least one request')
    this.#options = options
    this.#events = events
    this.#memory = memory
    this.#budget = budget
  }

  /** A connection that waits for its budget is still read, because only a read reveals a close. */
  get hasRoom(): boolean {
    const { requestsMax, requestBytesMax } = this.#options
    return !this.#isStopped(false) && this.#slots.length < requestsMax && this.#requestBytes < requestBytesMax
  }

  /** The number of requests in flight. */
  get length(): number {
    return this.#slots.length
  }

  /** Whether every request has completed or, if the peer has disconnected, at least started. */
  get isDone(): boolean {
    return this.#peer === 'gone' ? !this.#slots.some(isWaiting) : this.#slots.length === 0
  }

  /** All or none, because a commit must not take effect without the records before it. */
  get isDroppable(): boolean {
    return this.#slots.every((slot) => slot.state === 'done' || slot.request.isDroppable?.() === true)
  }

  get isHeld(): boolean {
    return this.#held
  }

  /** Whether the node itself will release the pipeline's memory of this kind, without any action of the peer. */
  isWorking(kind: MemoryKind): boolean {
    if (this.#runningProduce > 0 || (kind === 'request' && this.#deferred)) return true
    return kind === 'response' && this.#slots.every(({ queuedBytes }) => queuedBytes === 0)
  }

  countIn(state: RequestState): number {
    return this.#slots.reduce((count, slot) => (slot.state === state ? count + 1 : count), 0)
  }

  /** Queues the connection's next request and starts it if ordering allows. */
  accept(request: PipelinedRequest): void {
    assert(this.hasRoom, 'a request is accepted only while there is room')
    this.#slots.push({
      request,
      state: 'waiting',
      outcome: null,
      isFrameCounted: true,
      queuedBytes: 0,
      reservation: null,
    })
    this.#memory.requests.accept(request.sizeBytes)
    this.#requestBytes += request.sizeBytes
    this.#startEligible()
  }

  /** Stops starting requests, because the peer is not reading its responses. */
  hold(): void {
    this.#held = true
  }

  release(): void {
    this.#held = false
    this.#startEligible()
  }

  pause(): void {
    this.#paused = true
  }

  /** Starts requests that were accepted before the throttle began. There is still no room for new ones. */
  startDespitePause(): void {
    this.#startEligible(true)
  }

  /** Ends a throttle. */
  resume(): void {
    this.#paused = false
    this.#startEligible()
  }

  /**
   * Call this when the peer half-closes the connection. Queued requests then stop waiting for an earlier fetch, because
   * a fetch has no side effects and may be parked for a long time.
   */
  peerEnded(): void {
    this.#peer = 'ended'
    this.#startEligible()
  }

  /** Call on a disconnect. Accepted requests still run in order. */
  peerGone(): void {
    this.#peer = 'gone'
    for (const slot of this.#slots) if (slot.outcome !== null) slot.outcome = withoutReply(slot.outcome)
    this.#paused = false
    this.release()
  }

  /** Starts all waiting requests in order, without waiting for running ones, and ignores their results. */
  startRest(): void {
    const slots = [...this.#slots]
    this.abandon()
    for (const slot of slots) {
      if (slot.outcome?.kind === 'close') return
      if (isWaiting(slot) && slot.request.overlap !== 'fetch') void slot.request.run(unlimitedReplyMemory)
    }
  }

  /**
   * Drops waiting requests and ignores the results of running ones. The frame of a running produce request stays
   * counted until the request completes.
   */
  abandon(): void {
    this.#closed = true
    for (const slot of this.#slots.splice(0))
      if (slot.state !== 'running' || slot.request.overlap !== 'produce') this.#releaseMemory(slot)
  }

  #startEligible(ignoresPause = false): void {
    if (this.#deferred || this.#isStopped(ignoresPause)) return
    for (let index = 0; index < this.#slots.length; index++) {
      const slot = this.#slots[index]!
      if (slot.outcome?.kind === 'close') return // nothing may start after a pending close
      if (!isWaiting(slot)) continue
      if (!this.#mayStart(slot.request.overlap)) {
        if (this.#mayOvertake(slot.request.overlap)) continue
        return
      }
      this.#deferred = this.#budget?.admit(slot.request.overlap, this.#onBudgetRenewed) === false
      if (this.#deferred) return
      this.#start(slot)
      if (this.#deferred || this.#isStopped(ignoresPause)) return
      if (this.#slots[index] !== slot) index = -1 // it completed synchronously, which shifted the queue
    }
  }

  readonly #onBudgetRenewed = (): void => {
    this.#deferred = false
    this.#startEligible()
    if (!this.#closed) this.#events.progressed()
  }

  #isStopped(ignoresPause: boolean): boolean {
    return this.#closed || this.#held || (this.#paused && !ignoresPause)
  }

  #mayStart(overlap: Overlap): boolean {
    if (this.#runningAlone > 0) return false
    if (overlap === 'produce') return true
    if (overlap === 'fetch') return this.#runningFetch === 0 || this.#peer === 'gone'
    return this.#runningProduce === 0 && (this.#runningFetch === 0 || this.#mayOvertake('fetch'))
  }

  /** Whether later requests may start before this one completes. Their responses still wait in order. */
  #mayOvertake(overlap: Overlap): boolean {
    if (overlap !== 'fetch' || this.#peer === 'present') return false
    return this.#slots.reduce((sum, { outcome }) => sum + replyBytesOf(outcome), 0) <= this.#options.replyBytesMax
  }

  #start(slot: Slot): void {
    slot.state = 'running'
    this.#count(slot.request.overlap, 1)
    const readsForNobody = slot.request.overlap === 'fetch' && this.#peer === 'gone'
    // Such a request can wait for requests of other clients, as JoinGroup does. It must not keep them from being read.
    if (slot.request.overlap === 'alone') this.#releaseMemory(slot)
    const { replyLane } = slot.request
    if (replyLane !== undefined) slot.reservation = new ReplyReservation(this.#memory.responses, replyLane)
    const outcome = readsForNobody ? SILENT : slot.request.run(slot.reservation ?? unlimitedReplyMemory)
    if (outcome instanceof Promise) void outcome.then((settled) => this.#settle(slot, settled))
    else this.#finish(slot, outcome)
  }

  #settle(slot: Slot, outcome: RequestOutcome): void {
    this.#finish(slot, outcome)
    this.#startEligible()
    if (this.#peer === 'gone') this.#events.progressed()
  }

  #finish(slot: Slot, outcome: RequestOutcome): void {
    this.#count(slot.request.overlap, -1)
    slot.state = 'done'
    slot.outcome = this.#peer === 'gone' ? withoutReply(outcome) : outcome
    slot.reservation?.end()
    if (this.#closed) return this.#releaseMemory(slot)
    if (slot === this.#slots[0]) return this.#replyInOrder()
    slot.queuedBytes = replyBytesOf(slot.outcome)
    this.#memory.responses.add(slot.queuedBytes)
  }

  #releaseMemory(slot: Slot): void {
    if (slot.isFrameCounted) this.#memory.requests.release(slot.request.sizeBytes)
    if (slot.queuedBytes > 0) this.#memory.responses.add(-slot.queuedBytes)
    slot.isFrameCounted = false
    slot.queuedBytes = 0
  }

  #replyInOrder(): void {
    let answered = false
    while (!this.#closed && this.#slots[0]?.state === 'done') {
      const slot = this.#slots.shift()!
      this.#requestBytes -= slot.request.sizeBytes
      this.#releaseMemory(slot)
      answered = true
      this.#deliver(slot)
    }
    if (answered && !this.#closed) this.#events.progressed()
  }

  #deliver(slot: Slot): void {
    const outcome = slot.outcome!
    if (outcome.kind === 'close') {
      this.abandon()
      this.#events.close(outcome.reason)
      return
    }
    if (outcome.kind === 'reply') this.#events.reply(outcome.buffers, outcome.sent)
    slot.request.replied()
    if (outcome.pause === undefined || outcome.pause === null || this.#peer === 'gone') return
    this.#paused = true
    this.#events.paused(outcome.pause)
  }

  #count(overlap: Overlap, change: number): void {
    if (overlap === 'produce') this.#runningProduce += change
    else if (overlap === 'fetch') this.#runningFetch += change
    else this.#runningAlone += change
  }
}

function isWaiting({ state }: Slot): boolean {
  return state === 'waiting'
}

/** Discards the response for a disconnected peer. */
function withoutReply(outcome: RequestOutcome): RequestOutcome {
  return outcome.kind === 'reply' ? SILENT : outcome
}

function replyBytesOf(outcome: RequestOutcome | null): number {
  return outcome?.kind === 'reply' ? outcome.buffers.reduce((sum, buffer) => sum + buffer.length, 0) : 0
}
