/**
 * Inter-node gRPC transport, and the only package that uses gRPC and protobuf. Implements the transport interfaces of
 * the controller and replication packages.
 */
export { CONNECT_TIMEOUT_MS, plaintext } from './grpc-client.ts'
export { credentialsBy } from './secured-credentials.ts'
export type { NodeSecurity } from './secured-credentials.ts'
export type { NodeAddress } from './node-address.ts'
export { GrpcEndpoint } from './grpc-endpoint.ts'
export type { AllowedServices } from './grpc-endpoint.ts'
export type { ServiceProvider } from './service-provider.ts'
export { KernelProbe } from './host-probe.ts'
export { TcpLivenessProbe } from './liveness-probe.ts'
export { takenIdAdvice } from './quorum/discovery.ts'
export { describeController } from './quorum/describe-controller.ts'
export type { ControllerDescription } from './quorum/describe-controller.ts'
export { GrpcQuorumPeers } from './quorum/grpc-quorum-peers.ts'
export { GrpcReplicationTransport } from './replication/grpc-replication-transport.ts'
export { probeReplication } from './replication/replication-probe.ts'
export type { ReplicationProbe, ReplicationProbeResult } from './replication/replication-probe.ts'
export { ControllerChannelClient } from './controller/controller-channel-client.ts'
export { ControllerServiceAdapter } from './controller/controller-service-adapter.ts'
export { protobufRecordCodec } from './metadata/record-codec.ts'
