/** Gives the console's routes their view of this node. */
import type { BrokerReporter, DynamicConfig } from '@kavka/broker'
import { CLUSTER } from '@kavka/broker'
import type { ConsoleNode, Supervisor } from '@kavka/console'
import { authorizerOf, minInsyncReplicas, permissionsOf } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { principalText } from '@kavka/network'
import { isInternalTopic } from '@kavka/protocol'
import type { BrokerSide } from './broker-side.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'
import type { SchemaRegistrySlot } from './registry-slot.ts'
import type { StopList } from './stop-list.ts'

export interface ConsoleNodeDependencies extends PartDependencies {
  readonly version: string
  readonly dynamicConfig: DynamicConfig
  readonly supervisor?: Supervisor
  readonly metadata: MetadataSide
  readonly broker: BrokerSide
  readonly reporter: BrokerReporter
  readonly schemaRegistry: SchemaRegistrySlot
  readonly stops: StopList
}

export function consoleNodeOf({ config, clusterId }: NodeSettings, deps: ConsoleNodeDependencies): ConsoleNode {
  const { metadata, version, scheduler, supervisor = null } = deps
  const image = (): MetadataImage => metadata.loader.publishedImage
  const authorizer = authorizerOf(config)
  const probes = deps.broker.channels.channel('probes')
  const stopping = new AbortController()
  deps.stops.add(() => stopping.abort())
  return {
    nodeId: config.nodeId,
    clusterId,
    version,
    scheduler,
    supervisor,
    stopped: stopping.signal,
    image,
    onImage: (listener) => metadata.imageChanges.subscribe(listener),
    hasActiveController: () => metadata.quorum.role.leaderId !== null,
    isInternalTopic: (topic) => isInternalTopic(topic) || topic === config.kavkaSchemaRegistryTopic,
    minIsr: (topic) => minInsyncReplicas(image(), { config: deps.dynamicConfig.current }, topic),
    accessOf: ({ principal, clientHost: host }) => {
      const permissions =
        authorizer && permissionsOf(authorizer, image().acls, { principal: principalText(principal), host })
      const topics = new Map<string, boolean>()
      return {
        mayDescribeTopic: (name) =>
          permissions === null ||
          (topics.get(name) ?? topics.set(name, permissions.may('Describe', { type: 'Topic', name })).get(name)!),
        mayDescribeAllTransactionalIds: () => {
          // An ACL that denies some IDs also denies its own resource name.
          const names = ['*', ...Array.from(image().acls.byId.values(), ({ resourceName }) => resourceName)]
          return names.every((name) => permissions?.may('Describe', { type: 'TransactionalId', name }) ?? true)
        },
        may: (operation, resource = { type: 'Cluster', name: CLUSTER }) =>
          permissions?.may(operation, resource) ?? true,
      }
    },
    health: (access) =>
      deps.reporter.cluster.evidence('quick', {
        isVisible: access.mayDescribeTopic,
        mayDescribeCluster: access.may('Describe'),
      }),
    schemaRegistry: () => deps.schemaRegistry.current,
    ping: async (broker) => (await probes.request(broker, 'DescribeCluster', {})) !== null,
    traffic: (broker) => deps.reporter.request(broker, 'traffic', null),
  }
}
