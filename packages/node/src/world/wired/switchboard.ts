/**
 * Connects the nodes of a test or a simulation. Messages are copied and are subject to the delays and faults
 * of the simulated network.
 */
import type { ControllerService, RaftMessage } from '@kavka/controller'
import { failure, sleep, success } from '@kavka/kernel'
import type { Result, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { LeaderFrame } from '@kavka/replication'
import type { ControllerDescription, ReplicationProbeResult } from '@kavka/transport'
import type { LocalNode, TransportFactory, QuorumEvents } from '../node-transport.ts'
import { WiredControllerChannel } from './controller-channel.ts'
import { WiredReplicationTransport } from './replication-transport.ts'
import type { AcceptFollower } from './replication-transport.ts'
import type { Wires } from './wires.ts'

/** A node that accepts messages. */
interface ListeningNode {
  readonly self: LocalNode
  readonly quorum: QuorumEvents
  readonly controller: ControllerService | null
  readonly acceptFollower: AcceptFollower | null
  readonly scheduler: Scheduler
}

export interface TransportOptions {
  /**
   * If this frame fills a replication stream's buffer, returns the time until the buffer drains. Otherwise returns
   * null. By default, the buffer is never full.
   */
  readonly congestionMs?: () => number | null
  /** Observers of the traffic. */
  readonly sending?: (message: RaftMessage) => void
  readonly receiving?: (frame: LeaderFrame) => void
}

const SILENCE_MS = 1_000
const HOST_PROBE_TIMEOUT_MS = 500

export interface SwitchboardDeps {
  readonly wires: Wires
  /** Replaces `wires` for replication and its probes. */
  readonly brokerPorts?: Pick<Wires, 'connect' | 'knock'>
  /** Returns the node that registered this address. */
  readonly nodeAt: (host: string, port: number) => NodeId
  /**
   * With `told`, voters are notified immediately when a process stops or starts, as with real streams. With `unheard`
   * (the default), they notice only through timeouts.
   */
  readonly ends?: 'told' | 'unheard'
  /** Returns the node's IP address, or null while its name resolves to a former one. If absent, nodes do not probe. */
  readonly ipOf?: (nodeId: NodeId) => string | null
}

export class Switchboard {
  readonly #wires: Wires
  readonly #deps: SwitchboardDeps
  readonly #listening = new Map<NodeId, ListeningNode>()

  constructor(deps: SwitchboardDeps) {
    this.#wires = deps.wires
    this.#deps = deps
  }

  /** Call when the node's process has ended. */
  hangUp(nodeId: NodeId): void {
    if (!this.#listening.delete(nodeId)) return
    this.#tell(nodeId, (quorum) => quorum.peerUnreachable(nodeId))
  }

  isListening(nodeId: NodeId): boolean {
    return this.#listening.has(nodeId)
  }

  /** Creates the transport of one node incarnation. */
  transportFactory({
    congestionMs = () => null,
    sending = () => {},
    receiving = () => {},
  }: TransportOptions = {}): TransportFactory {
    return (self, { scheduler }) => {
      const { nodeId } = self
      const wires = this.#wires
      let controller: ControllerService | null = null
      let replication: WiredReplicationTransport | null = null
      return {
        isInProcess: true,
        ...(this.#deps.ipOf && {
          probeReplication: ({ host, port }) => ({
            result: this.#probeReplication(nodeId, this.#deps.nodeAt(host, port), scheduler),
            cancel: () => {},
          }),
        }),
        probe: { probe: ({ host, port }) => this.#probe(nodeId, this.#deps.nodeAt(host, port), scheduler) },
        hostProbe: { probeHost: ({ host, port }) => this.#probeHost(nodeId, this.#deps.nodeAt(host, port), scheduler) },
        describeController: ({ host, port }) => this.#describe(nodeId, this.#deps.nodeAt(host, port), scheduler),
        quorumPeers: (quorum) => ({
          // Messages are routed by node ID, so discovery only has to name the nodes.
          setLeader: (leaderId) => {
            if (leaderId !== null || self.voters.isStatic) return
            for (const address of self.voters.candidates)
              self.voters.noteReported(this.#deps.nodeAt(address.host, address.port), address)
          },
          // Messages are passed as objects, so there are no bytes to count.
          traffic: { bytesIn: 0, bytesOut: 0, requests: 0, responses: 0 },
          send: (to, message) => {
            sending(message)
            wires.datagram(nodeId, to, () => this.#listening.get(to)?.quorum.receive(message))
          },
          sendLiveness: (to, message) => {
            wires.datagram(nodeId, to, () => this.#listening.get(to)?.quorum.receiveLiveness(nodeId, message))
          },
          start: () => {
            this.#listening.set(nodeId, {
              self,
              quorum,
              controller,
              acceptFollower: replication?.accept ?? null,
              scheduler,
            })
            this.#tell(nodeId, (other, id) => {
              other.peerReachable(nodeId)
              quorum.peerReachable(id)
            })
          },
          stop: () => this.hangUp(nodeId),
        }),
        controllerChannel: (service) => {
          controller = service
          const serviceOf = (id: NodeId): ControllerService | null => this.#listening.get(id)?.controller ?? null
          return new WiredControllerChannel({ nodeId }, { wires, scheduler, localService: service, serviceOf })
        },
        replication: () => {
          const acceptOf = (id: NodeId): AcceptFollower | null => this.#listening.get(id)?.acceptFollower ?? null
          replication = new WiredReplicationTransport(
            { nodeId },
            { wires: this.#deps.brokerPorts ?? wires, congestionMs, receiving, acceptOf, scheduler },
          )
          return replication
        },
        accept: (socket) => void socket.destroy(),
        close: () => {},
      }
    }
  }

  /** Notifies the nodes that can reach this one. */
  #tell(about: NodeId, tell: (other: QuorumEvents, id: NodeId) => void): void {
    if (this.#deps.ends !== 'told') return
    for (const [id, { quorum, scheduler }] of this.#listening) {
      if (id !== about && this.#wires.knock(id, about) !== 'silent') scheduler.soon(() => tell(quorum, id))
    }
  }

  async #describe(from: NodeId, to: NodeId, scheduler: Scheduler): Promise<Result<ControllerDescription, string>> {
    const probed = await this.#probe(from, to, scheduler)
    const other = this.#listening.get(to)?.self
    if (probed !== 'answered' || other === undefined) return failure('no response')
    return success({
      clusterId: other.clusterId,
      nodeId: to,
      isDynamic: other.voters.record !== null,
      isOnlyVoter: other.voters.set.isOnly(to),
      controllers: [],
      log: other.voters.log ?? null,
      progress: other.voters.progress(),
    })
  }

  async #probeReplication(from: NodeId, to: NodeId, scheduler: Scheduler): Promise<ReplicationProbeResult> {
    const ip =
      (await this.#probe(from, to, scheduler, this.#deps.brokerPorts)) === 'answered' ? this.#deps.ipOf!(to) : null
    return ip === null ? { kind: 'unreachable', reason: 'no response' } : { kind: 'accepted', nodeId: to, ip }
  }

  async #probeHost(from: NodeId, to: NodeId, scheduler: Scheduler): Promise<'up' | 'silent'> {
    const isSilent = this.#wires.knock(from, to) === 'silent'
    await sleep(scheduler, isSilent ? HOST_PROBE_TIMEOUT_MS : this.#wires.delayMs(from, to) * 2)
    return isSilent ? 'silent' : 'up'
  }

  async #probe(
    from: NodeId,
    to: NodeId,
    scheduler: Parameters<typeof sleep>[0],
    port: Pick<Wires, 'knock'> = this.#wires,
  ): Promise<'refused' | 'answered' | 'unknown'> {
    const isSilent = port.knock(from, to) === 'silent'
    await sleep(scheduler, isSilent ? SILENCE_MS : this.#wires.delayMs() * 2)
    if (isSilent) return 'unknown'
    return this.#wires.knock(from, to) === 'refused' || !this.isListening(to) ? 'refused' : 'answered'
  }
}
