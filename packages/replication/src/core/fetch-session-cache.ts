import { assert, failure, success } from '@kavka/kernel'
import type { Random, Result } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { FetchSession, FINAL_FETCH_EPOCH, FULL_FETCH_EPOCH, nextSessionEpoch, NO_SESSION_ID } from './fetch-session.ts'
import type {
  SessionFetchPartition,
  SessionNaming,
  SessionPartitionName,
  SessionPartitionResult,
} from './fetch-session.ts'

/** Clients often exit without closing their session. A client that returns later starts a new one. */
const ABANDONED_MS = 3_600_000

export interface FetchSessionCacheOptions {
  /** `max.incremental.fetch.session.cache.slots`; 0 makes every fetch sessionless. */
  readonly sessionsMax: number
  /** The limit for all sessions together. Beyond it, consumers fetch without a session. Followers are exempt. */
  readonly partitionsMax?: number
  /** A session that is idle for this long can be evicted by any new session (120 s in Kafka, not configurable). */
  readonly evictionMs: number
}

export interface FetchSessionRequest {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly naming: SessionNaming
  readonly isFromFollower: boolean
  readonly partitions: readonly SessionFetchPartition[]
  readonly forgotten: readonly SessionPartitionName[]
}

/** One fetch request, with or without a session. */
export interface FetchContext {
  /** Returns the partitions to read, in order. */
  partitionsToFetch(): readonly SessionFetchPartition[]
  /**
   * Selects the partitions for the response and records them in the session. `results` must match `partitionsToFetch`
   * in order. Call it once, when the response is final.
   */
  filterResponse<R extends SessionPartitionResult>(results: readonly R[], nowMs: number): SessionResponse<R>
}

export interface SessionResponse<R> {
  /** The top-level error. INVALID_FETCH_SESSION_EPOCH if the session epoch advanced while this fetch was waiting. */
  readonly errorCode: number
  readonly sessionId: number
  readonly partitions: readonly { readonly partition: SessionFetchPartition; readonly result: R }[]
}

/** The fetch sessions of one broker (KIP-227). Interprets the session ID and session epoch of requests. */
export class FetchSessionCache {
  readonly #options: FetchSessionCacheOptions
  readonly #random: Random
  /** Least recently used first. */
  readonly #sessions = new Map<number, FetchSession>()
  #partitionsCached = 0
  #evictionsTotal = 0

  constructor(options: FetchSessionCacheOptions, { random }: { readonly random: Random }) {
    assert(options.sessionsMax >= 0, 'slots', { sessionsMax: options.sessionsMax })
    this.#options = options
    this.#random = random
  }

  get size(): number {
    return this.#sessions.size
  }

  get partitionsCached(): number {
    return this.#partitionsCached
  }

  get evictionsTotal(): number {
    return this.#evictionsTotal
  }

  /**
   * On failure, returns the top-level error code for the response. Such a response has no partitions and has session ID
   * 0.
   */
  begin(request: FetchSessionRequest, nowMs: number): Result<FetchContext, number> {
    if (request.sessionEpoch === FULL_FETCH_EPOCH || request.sessionEpoch === FINAL_FETCH_EPOCH) {
      const named = this.#sessions.get(request.sessionId)
      if (named !== undefined) this.#remove(named)
      if (request.sessionEpoch === FINAL_FETCH_EPOCH) return success(sessionless(request.partitions))
      return success(this.#fullFetch(request))
    }
    return this.#incrementalFetch(request, nowMs)
  }

  #fullFetch(request: FetchSessionRequest): FetchContext {
    return {
      partitionsToFetch: () => request.partitions,
      filterResponse: (results, nowMs) => {
        const session = this.#maybeCreate(request, nowMs)
        results.forEach((result, index) => session?.tell(request.partitions[index]!, result))
        return { ...everything(request.partitions, results), sessionId: session?.id ?? NO_SESSION_ID }
      },
    }
  }

  #incrementalFetch(request: FetchSessionRequest, nowMs: number): Result<FetchContext, number> {
    const session = this.#sessions.get(request.sessionId)
    if (session === undefined) return failure(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)
    if (session.epoch !== request.sessionEpoch) return failure(ErrorCode.INVALID_FETCH_SESSION_EPOCH)
    if (session.naming !== request.naming) return failure(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR)
    const sizeBefore = session.size
    session.update(request.partitions, request.forgotten)
    this.#partitionsCached += session.size - sizeBefore
    if (session.size === 0) {
      this.#remove(session)
      return success(sessionless([]))
    }
    if (session.size > sizeBefore && !this.#hasMemoryFor(request, 0)) {
      this.#remove(session)
      return failure(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)
    }
    session.epoch = nextSessionEpoch(session.epoch)
    this.#touch(session, nowMs)
    return success(incremental(session))
  }

  #maybeCreate(request: FetchSessionRequest, nowMs: number): FetchSession | null {
    if (request.partitions.length === 0 || !this.#makeRoom(request, nowMs)) return null
    const session = new FetchSession({
      id: this.#freshId(),
      naming: request.naming,
      isPrivileged: request.isFromFollower,
      nowMs,
    })
    session.update(request.partitions, [])
    this.#sessions.set(session.id, session)
    this.#partitionsCached += session.size
    return session
  }

  #freshId(): number {
    for (;;) {
      const id = this.#random.below(2 ** 31 - 1) + 1
      if (!this.#sessions.has(id)) return id
    }
  }

  #touch(session: FetchSession, nowMs: number): void {
    session.lastUsedMs = nowMs
    this.#sessions.delete(session.id)
    this.#sessions.set(session.id, session)
  }

  #hasMemoryFor({ isFromFollower }: FetchSessionRequest, addedCount: number): boolean {
    return isFromFollower || this.#partitionsCached + addedCount <= (this.#options.partitionsMax ?? Infinity)
  }

  #makeRoom(request: FetchSessionRequest, nowMs: number): boolean {
    for (const session of this.#sessions.values()) {
      if (nowMs - session.lastUsedMs < ABANDONED_MS) break
      this.#remove(session)
    }
    if (!this.#hasMemoryFor(request, request.partitions.length)) return false
    if (this.#sessions.size < this.#options.sessionsMax) return true
    const victim = this.#victimFor(request, nowMs)
    if (victim === null) return false
    this.#remove(victim)
    this.#evictionsTotal++
    return true
  }

  /**
   * Selects a session to evict. An idle session is preferred. Otherwise, the least valuable evictable session is
   * selected if it is worth less than the new session. Old sessions are evictable, and a follower can evict any
   * consumer session.
   */
  #victimFor(request: FetchSessionRequest, nowMs: number): FetchSession | null {
    const [oldest] = this.#sessions.values()
    if (oldest === undefined) return null
    if (nowMs - oldest.lastUsedMs > this.#options.evictionMs) return oldest
    let victim: FetchSession | null = null
    for (const session of this.#sessions.values()) {
      const isOld = nowMs - session.createdMs > this.#options.evictionMs
      if (!isOld && !(request.isFromFollower && !session.isPrivileged)) continue
      if (victim === null || isLessValuable(session, victim)) victim = session
    }
    if (victim === null) return null
    const isWorthLess = isLessValuable(victim, {
      isPrivileged: request.isFromFollower,
      size: request.partitions.length,
    })
    return isWorthLess ? victim : null
  }

  #remove(session: FetchSession): void {
    if (this.#sessions.delete(session.id)) this.#partitionsCached -= session.size
  }
}

/** Consumer sessions are worth less than follower sessions, and smaller sessions less than larger ones. */
function isLessValuable(
  a: { readonly isPrivileged: boolean; readonly size: number },
  b: { readonly isPrivileged: boolean; readonly size: number },
): boolean {
  if (a.isPrivileged !== b.isPrivileged) return b.isPrivileged
  return a.size < b.size
}

function sessionless(partitions: readonly SessionFetchPartition[]): FetchContext {
  return { partitionsToFetch: () => partitions, filterResponse: (results) => everything(partitions, results) }
}

function incremental(session: FetchSession): FetchContext {
  const partitions = session.partitions()
  const { epoch } = session
  return {
    partitionsToFetch: () => partitions,
    filterResponse: (results) => {
      // The client abandoned this request and sent the next one. It will not read this response, so the session is not
      // updated.
      if (session.epoch !== epoch) {
        return { errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, sessionId: NO_SESSION_ID, partitions: [] }
      }
      assert(results.length === partitions.length, 'a result for each partition')
      const included = everything(partitions, results).partitions.filter(({ partition, result }) =>
        session.tell(partition, result),
      )
      return { errorCode: ErrorCode.NONE, sessionId: session.id, partitions: included }
    },
  }
}

function everything<R>(partitions: readonly SessionFetchPartition[], results: readonly R[]): SessionResponse<R> {
  assert(results.length === partitions.length, 'a result for each partition')
  return {
    errorCode: ErrorCode.NONE,
    sessionId: NO_SESSION_ID,
    partitions: results.map((result, index) => ({ partition: partitions[index]!, result })),
  }
}
