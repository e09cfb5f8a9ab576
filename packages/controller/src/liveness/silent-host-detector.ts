/**
 * Detects frozen processes and hosts without power or network before the session timeout. Every node pings the voters.
 * A node that has lost the quorum leader looks for a new one. The active controller collects the reports of the other
 * voters, and fences a broker that a majority has lost. See "Silent hosts" in docs/ARCHITECTURE.md.
 * The pings also carry the wall clocks, so they are sent even if the detection is disabled.
 */
import { brokerConfigKeys, every } from '@kavka/kernel'
import type { BrokerConfig, Logger, Random, Scheduler, TimerHandle } from '@kavka/kernel'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import type { MetadataImage } from '../metadata/image.ts'
import { probedEndpoints } from '../metadata/brokers/probed-endpoints.ts'
import type { HostProbe, ProbeAddress } from '../ports.ts'
import type { VoterDirectory } from '../quorum/voter-directory.ts'
import { VoterSet } from '../raft/quorum.ts'
import type { ClusterClock } from './cluster-clock.ts'
import { evidenceAgainst, isMassFailure } from './evidence.ts'
import type { SilenceEvidence, WitnessReport } from './evidence.ts'
import { areSameVoters } from './messages.ts'
import type { LivenessMessage, LivenessPeers, LostBroker, Ping, Pong } from './messages.ts'
import { SilenceWatch } from './silence-watch.ts'
import { PING_INTERVAL_MS, UNRESPONSIVE_MS, VOTERS_MIN } from './timing.ts'
import { VoterLease } from './voter-lease.ts'
import type { SendTime } from './voter-lease.ts'

/** The interval at which a silent node is followed up, until its session would have timed out. */
const FOLLOW_UP_MS = 50
/** The number of recent pings whose responses are accepted. */
const PINGS_KEPT = 32

export interface SilentHostDetectorOptions {
  readonly nodeId: NodeId
  readonly config: BrokerConfig
}

export interface SilentHostDetectorDependencies {
  readonly scheduler: Scheduler
  readonly clock: ClusterClock
  readonly random: Random
  readonly log: Logger
  readonly probe: HostProbe
  readonly peers: LivenessPeers
  readonly voters: Pick<VoterDirectory<ProbeAddress>, 'set' | 'contacts' | 'addressOf'>
  readonly quorum: { peerUnreachable(nodeId: NodeId): void }
  /** Null without the controller role. */
  readonly controller: { readonly isActive: boolean; fenceSilent(evidence: SilenceEvidence): void } | null
  image(): MetadataImage
  /** -1 without a broker registration. */
  brokerEpoch(): number
}

export class SilentHostDetector {
  readonly lease: VoterLease
  readonly #nodeId: NodeId
  readonly #isEnabled: boolean
  readonly #sessionTimeoutMs: number
  readonly #deps: SilentHostDetectorDependencies
  readonly #watch: SilenceWatch
  readonly #pings = new Map<number, SendTime & { readonly renewsLease: boolean }>()
  /** The latest report of each other voter in the current epoch. */
  readonly #reports = new Map<NodeId, WitnessReport>()
  /** The voters according to a pong. */
  #reportedVoters = new VoterSet([])
  #epoch = 0 as LeaderEpoch
  #sequence = 0
  #pinging: TimerHandle | null = null
  #followUp: TimerHandle | null = null

  constructor({ nodeId, config }: SilentHostDetectorOptions, dependencies: SilentHostDetectorDependencies) {
    const { scheduler, probe, voters } = dependencies
    this.#nodeId = nodeId
    this.#isEnabled = detectsSilentHosts(config)
    this.#sessionTimeoutMs = config.brokerSessionTimeoutMs
    this.#deps = dependencies
    this.lease = new VoterLease(nodeId, { clock: scheduler, voters: () => this.#voters })
    this.#watch = new SilenceWatch(
      { unresponsiveMs: unresponsiveMsOf(config) },
      {
        scheduler,
        probe,
        voterAddress: (id) => (this.#voters.has(id) ? voters.addressOf(id) : undefined),
        brokerAddresses: (id, brokerEpoch) => {
          const broker = dependencies.image().brokers.get(id)
          return broker?.epoch === brokerEpoch ? probedEndpoints(broker, config) : []
        },
        hasStream: (id) => dependencies.peers.hasStream?.(id) ?? false,
        onSilent: (id, addresses) => this.#onSilent(id, addresses),
        onUnresponsive: () => this.#followUpSilence(),
      },
    )
  }

  start(): void {
    const { clock } = this.#deps
    if (!this.#isEnabled && clock.isShared) return
    clock.start(() => [...this.#deps.image().brokers.keys()].some((id) => id !== this.#nodeId && !this.#voters.has(id)))
    // A response to an earlier process of this node must not match a ping of this one.
    this.#sequence = this.#deps.random.below(2 ** 30)
    this.#pinging = every(this.#deps.scheduler, PING_INTERVAL_MS, () => this.#ping())
    this.compareClocks()
  }

  /** Call it when a voter becomes reachable, so that a starting node knows the time before it stores timestamps. */
  compareClocks(): void {
    if (this.#pinging !== null && !this.#deps.clock.isConfirmed) this.#ping('clocks-only')
  }

  stop(): void {
    this.#pinging?.cancel()
    this.#pinging = null
    this.#followUp?.cancel()
    this.#watch.stop()
  }

  /** Call with the quorum epoch in which this node now sends its heartbeats. */
  setEpoch(epoch: LeaderEpoch): void {
    if (epoch !== this.#epoch) this.#reports.clear()
    this.#epoch = epoch
    this.compareClocks()
  }

  /** A node on which detection is disabled still responds to pings, because the leases of other nodes need that. */
  receive(from: NodeId, message: LivenessMessage): void {
    if (this.#pinging !== null && this.#detects) this.#watch.heard(from, message.kind === 'ping' ? message : null)
    // A voter that answers pings without noting them must not report an earlier silence.
    else this.#watch.stop()
    if (message.kind === 'ping') this.#respond(from, message)
    else if (this.#pinging !== null) this.#onPong(from, message)
  }

  /** A broker that joined a static quorum through bootstrap servers finds no voters in its settings or in the log. */
  get #voters(): VoterSet {
    const { set } = this.#deps.voters
    return set.ids.length > 0 ? set : this.#reportedVoters
  }

  get #detects(): boolean {
    const { ids } = this.#voters
    return this.#isEnabled && (ids.length === 0 || ids.length >= VOTERS_MIN || this.lease.isAccepted)
  }

  #ping(purpose: 'all' | 'clocks-only' = 'all'): void {
    const { scheduler, voters, peers, clock } = this.#deps
    const { ids } = this.#voters
    const renewsLease = purpose === 'all' && this.#detects
    if (!renewsLease && clock.isShared) return
    clock.setVoters(ids)
    const sequence = this.#sequence++
    const sent = { sentMs: scheduler.monotonicMs(), sentWallMs: scheduler.wallMs(), renewsLease }
    this.#pings.set(sequence, sent)
    this.#pings.delete(sequence - PINGS_KEPT)
    const brokerEpoch = this.lease.isAccepted ? this.#deps.brokerEpoch() : -1
    const ping: Ping = { kind: 'ping', sequence, brokerEpoch, voters: ids, wallMs: Math.round(sent.sentWallMs) }
    for (const id of ids.length > 0 ? ids : voters.contacts) {
      if (id !== this.#nodeId) peers.sendLiveness(id, ping)
      else if (renewsLease) this.lease.answered(id, sent)
    }
  }

  #respond(to: NodeId, { sequence, wallMs }: Ping): void {
    const { clock, peers } = this.#deps
    clock.onPing(to, wallMs)
    const clocks = clock.readings()
    const voters = this.#deps.voters.set.ids
    peers.sendLiveness(to, { kind: 'pong', sequence, epoch: this.#epoch, voters, lost: this.#lost(), clocks })
  }

  #onPong(voterId: NodeId, { sequence, epoch, voters, lost, clocks }: Pong): void {
    const sent = this.#pings.get(sequence)
    if (sent === undefined) return
    this.#deps.clock.onPong(voterId, clocks, sent.sentMs)
    // In a later epoch, the voter may have reported this broker to a controller that its heartbeats do not reach yet.
    if (epoch > this.#epoch) return
    if (this.#voters.ids.length === 0 && voters.length > 0) {
      this.#reportedVoters = new VoterSet([...new Set(voters)])
      this.compareClocks()
    }
    if (!sent.renewsLease) return
    this.lease.answered(voterId, sent)
    if (this.#deps.controller?.isActive !== true || epoch !== this.#epoch) return
    if (lost.length === 0 || !areSameVoters(voters, this.#voters.ids)) return void this.#reports.delete(voterId)
    this.#reports.set(voterId, { voterId, askedMs: sent.sentMs, receivedMs: this.#deps.scheduler.monotonicMs(), lost })
    this.#judge()
  }

  #lost(): LostBroker[] {
    return this.#watch.lostBrokers(this.#voters.ids, this.#sessionTimeoutMs)
  }

  #lostAndUnfenced(): LostBroker[] {
    const { brokers } = this.#deps.image()
    return this.#lost().filter(({ brokerId }) => brokers.get(brokerId)?.fenced === false)
  }

  #onSilent(nodeId: NodeId, addresses: readonly ProbeAddress[]): void {
    const probed = addresses.map(({ host, port }) => `${host}:${port}`).join(', ')
    this.#deps.log.warn(
      { event: 'host-silent', peerId: nodeId, addresses: probed },
      `Node ${nodeId} sends no messages, and its host does not answer probes of ${probed}`,
    )
    this.#followUpSilence()
  }

  #followUpSilence(): void {
    const { scheduler, quorum, controller } = this.#deps
    this.#followUp?.cancel()
    const silent = this.#watch.silentNodes(this.#sessionTimeoutMs)
    if (silent.length === 0) return
    // Repeated, because an observer that looks for the new leader may pick the silent voter again.
    for (const id of silent) if (this.#voters.has(id)) quorum.peerUnreachable(id)
    if (controller?.isActive === true && this.#lostAndUnfenced().length > 0) this.#ping()
    this.#followUp = scheduler.after(FOLLOW_UP_MS, () => this.#followUpSilence())
  }

  #judge(): void {
    const { scheduler, controller } = this.#deps
    const lost = this.#lostAndUnfenced()
    if (lost.length === 0 || isMassFailure(this.#deps.image(), (id) => this.#watch.isOverdue(id))) return
    const nowMs = scheduler.monotonicMs()
    const own = { voterId: this.#nodeId, askedMs: nowMs, receivedMs: nowMs, lost }
    const recent = [...this.#reports.values()].filter(({ askedMs }) => nowMs - askedMs < PING_INTERVAL_MS)
    for (const broker of lost) {
      const evidence = evidenceAgainst(broker, [own, ...recent], this.#voters)
      if (evidence !== null) controller?.fenceSilent(evidence)
    }
  }
}

/** An operator who has raised the session timeout also rides out longer pauses. */
function unresponsiveMsOf({ brokerSessionTimeoutMs }: BrokerConfig): number {
  return UNRESPONSIVE_MS * Math.max(1, brokerSessionTimeoutMs / brokerConfigKeys.brokerSessionTimeoutMs.default!)
}

/** With `auto`, an operator who has raised a timeout to ride out longer interruptions keeps that behavior. */
function detectsSilentHosts(config: BrokerConfig): boolean {
  if (config.kavkaSilentHostDetection !== 'auto') return config.kavkaSilentHostDetection === 'on'
  return (
    config.brokerSessionTimeoutMs <= brokerConfigKeys.brokerSessionTimeoutMs.default! &&
    config.controllerQuorumFetchTimeoutMs <= brokerConfigKeys.controllerQuorumFetchTimeoutMs.default!
  )
}
