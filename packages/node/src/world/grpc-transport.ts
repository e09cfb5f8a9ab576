/** Connects nodes over gRPC, using the same listeners as clients. */
import { setMaxListeners } from 'node:events'
import type { Socket } from 'node:net'
import { withBoundedWarnings } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import {
  ControllerChannelClient,
  ControllerServiceAdapter,
  credentialsBy,
  describeController,
  GrpcEndpoint,
  GrpcQuorumPeers,
  GrpcReplicationTransport,
  KernelProbe,
  probeReplication,
  TcpLivenessProbe,
} from '@kavka/transport'
import type { NodeId } from '@kavka/protocol'
import type { ServiceProvider } from '@kavka/transport'
import type { TransportFactory } from './node-transport.ts'

export const createGrpcTransport: TransportFactory = ({ clusterId, nodeId, voters }, { scheduler, loggers, trust }) => {
  const credentialsOf = credentialsBy((address) => trust.securityTo(address))
  const loggerOf = (name: string): Logger => withBoundedWarnings(loggers.get(name), scheduler)
  const self = { clusterId, nodeId }
  const providers: ServiceProvider[] = []
  const provided = <Provider extends ServiceProvider>(provider: Provider): Provider => {
    providers.push(provider)
    return provider
  }
  const endpoint = new GrpcEndpoint({ providers }, { scheduler })
  const probe = new TcpLivenessProbe({}, { scheduler })
  const closing = new AbortController()
  setMaxListeners(0, closing.signal)
  return {
    probe,
    hostProbe: new KernelProbe({ scheduler }),
    describeController: (address) => describeController(address, self, { scheduler, credentialsOf }, closing.signal),
    quorumPeers: (events) => {
      const logger = loggerOf('org.apache.kafka.raft.KafkaRaftClient')
      return provided(new GrpcQuorumPeers({ ...self, voters }, { scheduler, logger, probe, credentialsOf }, events))
    },
    controllerChannel: (service) => {
      const logger = loggerOf('kafka.server.NodeToControllerChannelManager')
      if (service !== null) provided(new ControllerServiceAdapter(self, { service, logger }))
      return new ControllerChannelClient(
        { ...self, voters },
        { scheduler, logger, credentialsOf, localService: service },
      )
    },
    replication: (brokerEpoch) => {
      const logger = loggerOf('kafka.server.ReplicaFetcherManager')
      return provided(new GrpcReplicationTransport(self, { scheduler, logger, credentialsOf, brokerEpoch }))
    },
    probeReplication: (address) => probeReplication(address, self, { scheduler, security: trust.securityTo(address) }),
    accept: (socket, allowed, proven = null) =>
      endpoint.accept(socket as unknown as Socket, allowed, proven as NodeId | null),
    close: () => {
      closing.abort()
      endpoint.close()
    },
  }
}
