/**
 * Probes the inter-broker listener of each unfenced broker until that broker accepts this node. A wrong setting is then
 * detected before the ISR of the first topic shrinks. Once one peer has accepted this broker, this broker stays ready,
 * because any remaining failures are the fault of the other peers. A dead peer is fenced before its failures count.
 * Heartbeats carry the results to the controller, which moves no leadership to a broker that cannot be reached.
 */
import { awaitingLeadership, PeerState } from '@kavka/controller'
import type { BrokerRegistration, Endpoint, MetadataImage, PeerReport } from '@kavka/controller'
import { every } from '@kavka/kernel'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import type { ReplicationProbe, ReplicationProbeResult } from '@kavka/transport'
import type { NodeSettings, PartDependencies } from './node-settings.ts'
import type { MetadataSide } from './metadata-side.ts'
import { PeerAddresses } from './peer-addresses.ts'
import type { PeerAddressesDependencies } from './peer-addresses.ts'
import type { NodeTransport } from '../world/node-transport.ts'
import type { World } from '../world/world.ts'

const TICK_MS = 500
const RECHECK_MS = 2_000
const BACKOFF_MS_MAX = 10_000
/** A failed connection costs the peer nothing, and a rolling restart waits for the first success. */
const UNREACHABLE_BACKOFF_MS_MAX = 1_000
const LOG_EVERY_MS = 60_000
/**
 * One rejection is not conclusive. A stopping broker also closes connections, and during a security transition every
 * second attempt fails.
 */
const REJECTIONS_MIN = 3

export interface ReplicationCheckOptions {
  readonly nodeId: number
  readonly interBrokerListener: string
  readonly sessionTimeoutMs: number
  /** `kavka.address.change.delay.ms` */
  readonly addressChangeDelayMs: number
}

export interface ReplicationCheckDependencies extends PeerAddressesDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  probe(endpoint: Endpoint): ReplicationProbe
  image(): Pick<MetadataImage, 'brokers' | 'degraded'>
  /** The brokers that a preferred election could make leaders. They are probed again, so that the result is recent. */
  awaitingLeadership(): ReadonlySet<number>
  /** Called when `reports` changes. */
  changed(): void
}

interface Peer {
  readonly broker: BrokerRegistration
  /** When this registration was first seen unfenced, or when it last accepted a probe. */
  sinceMs: number
  state: number
  /** Infinity while a probe is in flight. */
  nextProbeMs: number
  rejections: number
  problem: string | null
  loggedMs: number
}

interface WatchDependencies extends PartDependencies, Pick<World, 'net'> {
  readonly transport: Pick<NodeTransport, 'probeReplication'>
  readonly metadata: Pick<MetadataSide, 'loader' | 'imageChanges'>
  readonly changed: () => void
}

/** Returns null if the transport has no probe. */
export function watchReplication(
  { config, layout }: NodeSettings,
  { transport, scheduler, loggers, net, metadata: { loader, imageChanges }, changed }: WatchDependencies,
): ReplicationCheck | null {
  const probe = transport.probeReplication
  if (probe === undefined) return null
  const options = {
    nodeId: config.nodeId,
    interBrokerListener: layout.interBrokerListener,
    sessionTimeoutMs: config.brokerSessionTimeoutMs,
    addressChangeDelayMs: config.kavkaAddressChangeDelayMs,
  }
  const check = new ReplicationCheck(options, {
    scheduler,
    logger: loggers.get('kafka.server.ReplicaFetcherManager'),
    probe,
    lookUp: (host) => net.lookUp(host),
    image: () => loader.image,
    awaitingLeadership: () => (config.autoLeaderRebalanceEnable ? awaitingLeadership(loader.image) : new Set()),
    changed,
  })
  imageChanges.subscribe(() => check.followBrokers())
  return check
}

export class ReplicationCheck {
  readonly #options: ReplicationCheckOptions
  readonly #deps: ReplicationCheckDependencies
  readonly #peers = new Map<number, Peer>()
  readonly #inFlight = new Set<ReplicationProbe>()
  readonly #addresses: PeerAddresses
  /** By broker ID, the time until which DNS caches may hold its former address. It outlasts a fencing. */
  readonly #cachedUntilMs = new Map<number, number>()
  readonly #timers: readonly TimerHandle[]
  #wasAccepted = false
  #isStopped = false

  constructor(options: ReplicationCheckOptions, deps: ReplicationCheckDependencies) {
    this.#options = options
    this.#deps = deps
    this.#addresses = new PeerAddresses(deps)
    this.#timers = [
      every(deps.scheduler, TICK_MS, () => this.#tick()),
      every(deps.scheduler, RECHECK_MS, () => this.#recheck()),
    ]
  }

  /**
   * The reasons why this broker is not ready. The list is empty unless probes are failing and no probe has succeeded.
   */
  get problems(): readonly string[] {
    return this.#wasAccepted ? [] : Array.from(this.#peers.values()).flatMap(({ problem }) => problem ?? [])
  }

  /** Whether a peer cannot be reached at all, as opposed to rejecting this node. */
  get awaitsPeers(): boolean {
    return this.#peers.values().some(({ state, rejections }) => state === PeerState.UNREACHABLE && rejections === 0)
  }

  get reports(): readonly PeerReport[] {
    return Array.from(this.#peers.values(), ({ broker, state }) => ({
      brokerId: broker.id,
      brokerEpoch: broker.epoch,
      state,
    }))
  }

  stop(): void {
    this.#isStopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#peers.clear()
    for (const probe of this.#inFlight) probe.cancel()
  }

  /** Probes each broker as soon as it is unfenced. */
  followBrokers(): void {
    if (this.#isStopped) return
    const { brokers } = this.#deps.image()
    const nowMs = this.#deps.scheduler.monotonicMs()
    for (const [id, { broker }] of this.#peers) {
      const current = brokers.get(broker.id)
      if (current?.epoch !== broker.epoch || current.fenced) this.#peers.delete(id)
    }
    for (const broker of brokers.values()) {
      if (
        broker.id === this.#options.nodeId ||
        broker.fenced ||
        broker.endpoints.length === 0 ||
        this.#peers.has(broker.id)
      )
        continue
      const peer = {
        broker,
        sinceMs: nowMs,
        state: PeerState.UNPROBED,
        nextProbeMs: nowMs,
        rejections: 0,
        problem: null,
        loggedMs: -Infinity,
      }
      this.#peers.set(broker.id, peer)
      void this.#check(peer)
    }
  }

  #tick(): void {
    this.followBrokers()
    const nowMs = this.#deps.scheduler.monotonicMs()
    for (const peer of this.#peers.values()) {
      if (peer.state === PeerState.ADDRESS_CHANGED) this.#setState(peer, this.#stateOfAccepted(peer))
      if (peer.state === PeerState.UNREACHABLE && peer.nextProbeMs <= nowMs) void this.#check(peer)
    }
  }

  #recheck(): void {
    const nowMs = this.#deps.scheduler.monotonicMs()
    // A degraded broker returns only when it and its peers can connect to each other.
    const degraded: number[] = [...this.#deps.image().degraded.keys()]
    const suspects = degraded.includes(this.#options.nodeId) ? this.#peers.keys() : degraded
    for (const id of [...this.#deps.awaitingLeadership(), ...suspects]) {
      const peer = this.#peers.get(id)
      if (peer?.state === PeerState.REACHABLE && peer.nextProbeMs <= nowMs) void this.#check(peer)
    }
  }

  /**
   * If the expected listener rejects nodes, tries the peer's other listeners, as a follower does. The peer may use a
   * different inter-broker listener.
   */
  async #check(peer: Peer): Promise<void> {
    peer.nextProbeMs = Infinity
    const isExpected = ({ listener }: Endpoint): number => Number(listener === this.#options.interBrokerListener)
    const [expected, ...others] = peer.broker.endpoints.toSorted((a, b) => isExpected(b) - isExpected(a))
    const first = await this.#probe(expected!)
    const { id } = peer.broker
    const acceptance = (endpoint: Endpoint, result: ReplicationProbeResult) =>
      result.kind === 'accepted' && result.nodeId === id && !isOtherProcess(result, peer.broker)
        ? { endpoint, ip: result.ip }
        : null
    let accepted = acceptance(expected!, first)
    for (const endpoint of first.kind === 'closed' || isExpected(expected!) === 0 ? others : []) {
      if (this.#peers.get(id) === peer) accepted ??= acceptance(endpoint, await this.#probe(endpoint))
    }
    if (accepted !== null && (await this.#addresses.reachedAt(id, accepted.endpoint, accepted.ip)))
      this.#addressChanged(peer, accepted.ip)
    if (this.#peers.get(id) !== peer) return
    if (accepted !== null) this.#accepted(peer)
    else this.#failed(peer, expected!, first)
  }

  async #probe(endpoint: Endpoint): Promise<ReplicationProbeResult> {
    const probe = this.#deps.probe(endpoint)
    this.#inFlight.add(probe)
    const result = await probe.result
    this.#inFlight.delete(probe)
    return result
  }

  #accepted(peer: Peer): void {
    if (peer.problem !== null) this.#deps.logger.info(`Broker ${peer.broker.id} accepts replication connections again`)
    peer.problem = null
    peer.rejections = 0
    peer.sinceMs = peer.nextProbeMs = this.#deps.scheduler.monotonicMs()
    this.#wasAccepted = true
    this.#setState(peer, this.#stateOfAccepted(peer))
  }

  /** The DNS record changed before the broker started, so the time that this node needed to reach it counts. */
  #addressChanged({ broker, sinceMs }: Peer, ip: string): void {
    this.#cachedUntilMs.set(broker.id, sinceMs + this.#options.addressChangeDelayMs)
    this.#deps.logger.info(
      { event: 'broker-address-changed', brokerId: broker.id, address: ip },
      `Broker ${broker.id} has the new IP address ${ip}. It gets no leadership within kavka.address.change.delay.ms=${this.#options.addressChangeDelayMs} of its start`,
    )
  }

  #stateOfAccepted({ broker }: Peer): number {
    const mayBeCached = this.#deps.scheduler.monotonicMs() < (this.#cachedUntilMs.get(broker.id) ?? -Infinity)
    return mayBeCached ? PeerState.ADDRESS_CHANGED : PeerState.REACHABLE
  }

  #setState(peer: Peer, state: number): void {
    if (peer.state === state) return
    peer.state = state
    this.#deps.changed()
  }

  #failed(peer: Peer, endpoint: Endpoint, result: ReplicationProbeResult): void {
    const nowMs = this.#deps.scheduler.monotonicMs()
    const failingMs = nowMs - peer.sinceMs
    // Another process also responds for a moment after a restart, until the previous registration is fenced.
    if (result.kind !== 'unreachable' && !isOtherProcess(result, peer.broker)) peer.rejections++
    peer.nextProbeMs =
      nowMs + Math.min(peer.rejections === 0 ? UNREACHABLE_BACKOFF_MS_MAX : BACKOFF_MS_MAX, failingMs / 4)
    this.#setState(peer, PeerState.UNREACHABLE)
    // A host name that has worked before probably still resolves to the address of the former process.
    const dnsMs = this.#addresses.hasWorked(peer.broker.id, endpoint) ? this.#options.addressChangeDelayMs : 0
    if (peer.rejections < REJECTIONS_MIN && failingMs < Math.max(dnsMs, 2 * this.#options.sessionTimeoutMs)) return
    const { listener, host, port } = endpoint
    // Brute-force protection delays a node with a wrong secret until its probes time out. The earlier rejection is
    // therefore kept as the cause.
    if (peer.problem === null || result.kind !== 'unreachable' || peer.rejections < REJECTIONS_MIN) {
      peer.problem = `Cannot replicate from broker ${peer.broker.id} at ${listener}://${host}:${port}: ${adviceFor(result, endpoint, peer.broker)}`
    }
    if (nowMs - peer.loggedMs < LOG_EVERY_MS) return
    peer.loggedMs = nowMs
    this.#deps.logger.error(peer.problem)
  }
}

/** Whether the process has the broker's ID but not its registration. A newer epoch means that the metadata is stale. */
function isOtherProcess(result: ReplicationProbeResult, { id, epoch }: BrokerRegistration): boolean {
  return result.kind === 'accepted' && result.nodeId === id && (result.brokerEpoch ?? epoch) < epoch
}

function adviceFor(result: ReplicationProbeResult, { securityProtocol }: Endpoint, broker: BrokerRegistration): string {
  if (isOtherProcess(result, broker))
    return `the process at that address is not the registered one. Stop the other process with node.id=${broker.id}, which may run on a cloned host`
  const usesTls = securityProtocol.endsWith('SSL')
  switch (result.kind) {
    case 'accepted':
      return `that address leads to broker ${result.nodeId}. Give each broker its own address in advertised.listeners`
    case 'unreachable':
      return `${result.reason}. Check that broker's advertised.listeners and the network between the brokers`
    case 'handshake-failed':
      if (result.reason.includes('kavka.cluster.secret')) return result.reason
      if (!usesTls) return `authentication failed (${result.reason}). Set the same kavka.cluster.secret on all nodes`
      return (
        `the TLS handshake failed (${result.reason}). Check ssl.truststore.location on both brokers, and that the certificate ` +
        'contains the host name in advertised.listeners (ssl.endpoint.identification.algorithm)'
      )
    case 'closed':
      return (
        'it closed the connection, and its log has the reason. Set the same kavka.cluster.secret on all nodes' +
        (usesTls ? ", or check that its ssl.truststore.location and super.users accept this broker's certificate" : '')
      )
  }
}
