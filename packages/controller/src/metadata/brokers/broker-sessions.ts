/**
 * The active controller's in-memory state for each broker: last contact, replayed metadata offset and liveness streams.
 * It is not replicated. A new active controller starts a fresh session for every unfenced broker.
 */
import type { BrokerEpoch, NodeId, Uuid } from '@kavka/protocol'
import type { BrokerRegistration, MetadataImage } from '../image.ts'
import type { IndexedImage } from '../partition-index.ts'
import { partitionsIn } from '../partition-index.ts'
import { isDemoted } from '../degradation-part.ts'
import { DuplicateBrokers } from './duplicate-brokers.ts'

/** How much later than the other replicas the last leader of a partition may start, and still keep its records. */
const LAST_LEADER_GRACE_MS = 15_000

interface Session {
  readonly brokerEpoch: BrokerEpoch
  lastContactMs: number
  lastHeartbeatMs: number
  /** The highest metadata offset that the broker reported, or -1 before its first heartbeat. */
  metadataOffset: number
  /**
   * The offset at which the broker's controlled shutdown last moved a leadership. Null if no leadership has moved yet.
   */
  controlledShutdownOffset: number | null
}

/**
 * Counts the liveness streams of a registration, since a broken stream may overlap with its replacement. Standby
 * controllers track this too.
 */
interface Streams {
  readonly brokerEpoch: number
  open: number
}

/** The free space of a broker, as of its last heartbeat. A new controller knows none until then. */
interface DiskReport {
  readonly isNearlyFull: boolean
  readonly fullLogDirs: readonly Uuid[]
}

export class BrokerSessions {
  readonly duplicates: DuplicateBrokers
  readonly #sessions = new Map<NodeId, Session>()
  /** For each broker, the streams of the newest registration that has opened a stream. */
  readonly #streams = new Map<NodeId, Streams>()
  readonly #fencedAt = new Map<NodeId, number>()
  readonly #unfencedMs = new Map<NodeId, number>()
  /** The brokers that this controller has seen running and then failing. */
  readonly #failed = new Set<NodeId>()
  readonly #disks = new Map<NodeId, DiskReport>()
  readonly #sessionTimeoutMs: number

  constructor(options: { readonly sessionTimeoutMs: number }) {
    this.#sessionTimeoutMs = options.sessionTimeoutMs
    this.duplicates = new DuplicateBrokers(options.sessionTimeoutMs)
  }

  /** Restarts all session timeouts when this controller becomes active. */
  reset(image: IndexedImage, nowMs: number): void {
    this.#sessions.clear()
    this.#fencedAt.clear()
    this.#unfencedMs.clear()
    this.#failed.clear()
    this.#disks.clear()
    for (const broker of image.brokers.values()) {
      if (broker.fenced) this.#fencedAt.set(broker.id, image.offset)
      else this.#open(broker.id, broker.epoch, nowMs)
    }
    // An eligible replica of a leaderless partition may have been waiting for the last leader (`yieldsTo`).
    for (const { registration } of partitionsIn(image, image.index.leaderless))
      for (const id of registration.elr) this.#unfencedMs.set(id, nowMs)
  }

  /**
   * Marks the broker as about to be fenced. The offset of the fencing record is unknown until the batch is proposed,
   * and a heartbeat may arrive before then.
   */
  fencing(brokerId: NodeId): void {
    this.#fencedAt.set(brokerId, Infinity)
  }

  /** The broker is fenced by a record at `offset` or before. */
  fenced(brokerId: NodeId, offset: number): void {
    this.#fencedAt.set(brokerId, offset)
  }

  /** The metadata offset that includes the broker's fencing and the resulting elections, or -1 if it was not fenced. */
  fencedAt(brokerId: NodeId): number {
    return this.#fencedAt.get(brokerId) ?? -1
  }

  /** The broker is about to be fenced without having asked for it. */
  failed({ id, epoch, inControlledShutdown }: BrokerRegistration): void {
    if (!inControlledShutdown && this.lastHeartbeatMs(id, epoch) > -Infinity) this.#failed.add(id)
  }

  unfenced(brokerId: NodeId, nowMs: number): void {
    this.#failed.delete(brokerId)
    this.#unfencedMs.set(brokerId, nowMs)
  }

  /**
   * Whether a broker that is just returning waits for the last leader of a partition. The metadata cannot tell whether
   * that leader stopped cleanly, because the last nodes of a cluster stop without a quorum. A broker that has been
   * running never waits, and none waits for a leader that was seen to fail.
   */
  yieldsTo(broker: BrokerRegistration | undefined, lastLeader: NodeId, nowMs: number): boolean {
    if (broker === undefined || this.#failed.has(lastLeader)) return false
    return broker.fenced || nowMs - (this.#unfencedMs.get(broker.id) ?? -Infinity) < LAST_LEADER_GRACE_MS
  }

  /** Starts a new session for a committed registration and discards the previous session. */
  registered(brokerId: NodeId, brokerEpoch: BrokerEpoch, nowMs: number): void {
    this.#open(brokerId, brokerEpoch, nowMs)
  }

  heartbeat(brokerId: NodeId, brokerEpoch: BrokerEpoch, metadataOffset: number, nowMs: number): void {
    const session = this.#current(brokerId, brokerEpoch) ?? this.#open(brokerId, brokerEpoch, nowMs)
    session.lastContactMs = nowMs
    session.lastHeartbeatMs = nowMs
    session.metadataOffset = Math.max(session.metadataOffset, metadataOffset)
  }

  reportedDisks(brokerId: NodeId, { isNearlyFull, fullLogDirs }: DiskReport): void {
    this.#disks.set(brokerId, { isNearlyFull, fullLogDirs })
  }

  isNearlyFull(brokerId: NodeId): boolean {
    return this.#disks.get(brokerId)?.isNearlyFull === true
  }

  fullLogDirs(brokerId: NodeId): readonly Uuid[] {
    return this.#disks.get(brokerId)?.fullLogDirs ?? []
  }

  streamOpened(brokerId: NodeId, brokerEpoch: number, nowMs: number): void {
    const streams = this.#streams.get(brokerId)
    if (streams === undefined || streams.brokerEpoch < brokerEpoch)
      this.#streams.set(brokerId, { brokerEpoch, open: 1 })
    else if (streams.brokerEpoch === brokerEpoch) streams.open++
    const session = this.#current(brokerId, brokerEpoch)
    if (session !== null) session.lastContactMs = nowMs
  }

  streamLost(brokerId: NodeId, brokerEpoch: number): void {
    const streams = this.#streams.get(brokerId)
    if (streams?.brokerEpoch === brokerEpoch) streams.open = Math.max(0, streams.open - 1)
  }

  /**
   * Ends the session of a fenced broker so that its ID can register again immediately. The session of a newer
   * registration is kept.
   */
  ended(brokerId: NodeId, brokerEpoch: number): void {
    if (this.#current(brokerId, brokerEpoch) !== null) this.#sessions.delete(brokerId)
  }

  isLive(brokerId: NodeId, brokerEpoch: number, nowMs: number): boolean {
    const session = this.#current(brokerId, brokerEpoch)
    return session !== null && nowMs - session.lastContactMs < this.#sessionTimeoutMs
  }

  /** -Infinity if this controller has received no heartbeat of that registration since it became active. */
  lastHeartbeatMs(brokerId: NodeId, brokerEpoch: number): number {
    return this.#current(brokerId, brokerEpoch)?.lastHeartbeatMs ?? -Infinity
  }

  hasStream(brokerId: NodeId, brokerEpoch: number): boolean {
    const streams = this.#streams.get(brokerId)
    return streams?.brokerEpoch === brokerEpoch && streams.open > 0
  }

  /** Whether the broker has had a liveness stream but currently has no open stream. */
  hasLostStream(brokerId: NodeId, brokerEpoch: number): boolean {
    const streams = this.#streams.get(brokerId)
    return streams?.brokerEpoch === brokerEpoch && streams.open === 0
  }

  /** Returns the unfenced brokers whose session has timed out. */
  expired(image: MetadataImage, nowMs: number): BrokerRegistration[] {
    return [...image.brokers.values()].filter(
      (broker) => !broker.fenced && !this.isLive(broker.id, broker.epoch, nowMs),
    )
  }

  controlledShutdownOffset(brokerId: NodeId, brokerEpoch: number): number | null {
    return this.#current(brokerId, brokerEpoch)?.controlledShutdownOffset ?? null
  }

  /** Stores the offset of the committed records that moved leadership off a broker in controlled shutdown. */
  shutdownRecordsAt(brokerId: NodeId, brokerEpoch: number, offset: number): void {
    const session = this.#current(brokerId, brokerEpoch)
    if (session === null) return
    session.controlledShutdownOffset = Math.max(session.controlledShutdownOffset ?? -1, offset)
  }

  /** A handover moves a leadership after the heartbeat that began it. */
  leadersChanged(before: IndexedImage, after: IndexedImage): void {
    if (before.index.leaderCounts === after.index.leaderCounts) return
    for (const [id, count] of before.index.leaderCounts) {
      const broker = after.brokers.get(id)
      if (broker?.inControlledShutdown === true && after.index.leaderCounts.get(id) !== count)
        this.shutdownRecordsAt(id, broker.epoch, after.offset)
    }
  }

  /** The metadata offset that all active brokers have replayed. */
  lowestActiveOffset(image: MetadataImage): number {
    let lowest = Infinity
    for (const broker of image.brokers.values()) {
      if (broker.fenced || broker.inControlledShutdown || isDemoted(image, broker.id)) continue
      lowest = Math.min(lowest, this.#current(broker.id, broker.epoch)?.metadataOffset ?? -1)
    }
    return lowest
  }

  #open(brokerId: NodeId, brokerEpoch: BrokerEpoch, nowMs: number): Session {
    const session = {
      brokerEpoch,
      lastContactMs: nowMs,
      lastHeartbeatMs: -Infinity,
      metadataOffset: -1,
      controlledShutdownOffset: null,
    }
    this.#sessions.set(brokerId, session)
    return session
  }

  #current(brokerId: NodeId, brokerEpoch: number): Session | null {
    const session = this.#sessions.get(brokerId)
    return session?.brokerEpoch === brokerEpoch ? session : null
  }
}
