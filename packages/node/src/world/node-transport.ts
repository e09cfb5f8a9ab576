/** Creates a node's inter-node transport: gRPC between hosts, or in-memory within one process. */
import type { Result, Scheduler } from '@kavka/kernel'
import type {
  ControllerChannel,
  ControllerService,
  HostProbe,
  LivenessMessage,
  LivenessPeers,
  LivenessProbe,
  QuorumPeers,
  QuorumTraffic,
  RaftMessage,
  VoterDirectory,
} from '@kavka/controller'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import type { ReplicationTransport } from '@kavka/replication'
import type {
  AllowedServices,
  ControllerDescription,
  NodeAddress,
  NodeSecurity,
  ReplicationProbe,
} from '@kavka/transport'
import type { LoggerLevels } from '@kavka/broker'
import type { ClientSocket } from '@kavka/network'

export type TransportFactory = (self: LocalNode, deps: TransportDependencies) => NodeTransport

export interface TransportDependencies {
  readonly scheduler: Scheduler
  readonly loggers: LoggerLevels
  /** Provides TLS and authentication for outbound connections. */
  readonly trust: { securityTo(address: NodeAddress): NodeSecurity }
}

export interface LocalNode {
  readonly clusterId: string
  readonly nodeId: NodeId
  /** May include this node. */
  readonly voters: VoterDirectory<NodeAddress>
}

/** The transport of one node incarnation. Each factory method is called once. */
export interface NodeTransport {
  /** If true, the node does not compare its voter list with those of the other controllers. */
  readonly isInProcess?: boolean
  readonly probe: LivenessProbe
  readonly hostProbe: HostProbe
  /** Identifies the controller at the address. The error is the reason why that failed. */
  describeController(address: NodeAddress): Promise<Result<ControllerDescription, string>>
  quorumPeers(events: QuorumEvents): QuorumTransport
  /**
   * `service` is this node's controller, if the node has one. After this call, other nodes can call that controller.
   */
  controllerChannel(service: ControllerService | null): ControllerTransport
  replication(brokerEpoch: () => number): ReplicationTransport
  /**
   * Tests whether this node could replicate from that listener. The function is absent if the transport cannot be
   * misconfigured.
   */
  readonly probeReplication?: (address: NodeAddress) => ReplicationProbe
  /**
   * Takes ownership of an inbound connection from another node. `nodeId` is its authenticated ID, or null without
   * authentication.
   */
  accept(socket: ClientSocket, allowed: AllowedServices, nodeId?: number | null): void
  /** Closes all inbound connections. */
  close(): void
}

/** Events for this node's quorum driver. */
export interface QuorumEvents {
  receive(message: RaftMessage): void
  receiveLiveness(from: NodeId, message: LivenessMessage): void
  peerReachable(nodeId: NodeId): void
  /** The peer's process is down. */
  peerUnreachable(nodeId: NodeId): void
}

export interface QuorumTransport extends QuorumPeers, LivenessPeers {
  readonly traffic: QuorumTraffic
  /** Before this call nothing is sent or received. */
  start(): void
  /** Without a reachable leader, the transport looks for the controllers. */
  setLeader(leaderId: NodeId | null): void
  stop(): void
}

export interface ControllerTransport extends ControllerChannel {
  setLeader(leaderId: NodeId | null, epoch: LeaderEpoch): void
  close(): void
}
