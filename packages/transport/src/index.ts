/**
 * Inter-node gRPC transport, and the only package that uses gRPC and protobuf. Implements the transport interfaces of
 * the controller and replication packages.
 */
export { CONNECT_TIMEOUT_MS, FLOW_CONTROL_WINDOW_BYTES, plaintext } from './grpc-client.ts'
export type { CredentialsOf } from './grpc-client.ts'
export { credentialsBy } from './secured-credentials.ts'
export type { NodeSecurity } from './secured-credentials.ts'
export type { NodeAddress } from './node-address.ts'
export { GrpcEndpoint, RECEIVED_MESSAGE_BYTES_MAX } from './grpc-endpoint.ts'
export type { AllowedServices } from './grpc-endpoint.ts'
export type { ServiceGroup, ServiceProvider } from './service-provider.ts'
export { KernelProbe } from './host-probe.ts'
export { PROBE_TIMEOUT_MS, TcpLivenessProbe } from './liveness-probe.ts'
export { takenIdAdvice } from './quorum/discovery.ts'
export { describeController } from './quorum/describe-controller.ts'
export type { ControllerDescription } from './quorum/describe-controller.ts'
export { GrpcQuorumPeers } from './quorum/grpc-quorum-peers.ts'
export type { GrpcQuorumPeersDeps, GrpcQuorumPeersOptions, QuorumPeersEvents } from './quorum/grpc-quorum-peers.ts'
export { GrpcReplicationTransport } from './replication/grpc-replication-transport.ts'
export type {
  GrpcReplicationTransportDeps,
  GrpcReplicationTransportOptions,
} from './replication/grpc-replication-transport.ts'
export { probeReplication } from './replication/replication-probe.ts'
export type { ReplicationProbe, ReplicationProbeResult } from './replication/replication-probe.ts'
export { LEADER_STREAM_UNSENT_BYTES_MAX } from './replication/leader-stream.ts'
export { ControllerChannelClient } from './controller/controller-channel-client.ts'
export type { ControllerChannelDeps, ControllerChannelOptions } from './controller/controller-channel-client.ts'
export { ControllerServiceAdapter } from './controller/controller-service-adapter.ts'
export { protobufRecordCodec } from './metadata/record-codec.ts'
export { WireDecodeError } from './proto-runtime.ts'
