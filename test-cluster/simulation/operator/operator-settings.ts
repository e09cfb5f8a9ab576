/** The properties files of the operator profile: addresses, sizes that fit the cluster, and otherwise the defaults. */
import type { NodeSettings } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { settingsOf } from '../node/node-configuration.ts'
import type { OperatorLoad } from './operator-load.ts'

/** How a node finds the quorum. */
export interface QuorumSetting {
  readonly key: 'controller.quorum.voters' | 'controller.quorum.bootstrap.servers'
  readonly ids: readonly NodeId[]
}

export function operatorSettingsOf(
  id: NodeId,
  { key, ids }: QuorumSetting,
  load: Omit<OperatorLoad, 'theme' | 'steps' | 'stepCount' | 'quorum' | 'replicationFactor'>,
  { swarm: { tiering, disk }, clientPort, clusterId }: Cluster,
): NodeSettings {
  const isStatic = key === 'controller.quorum.voters'
  const isController = isStatic ? ids.includes(id) : id <= load.voterCount
  const internalReplicas = String(Math.min(3, load.nodeCount))
  const properties = {
    'process.roles': isController ? 'broker,controller' : 'broker',
    'node.id': String(id),
    [key]: ids.map((one) => `${isStatic ? `${one}@` : ''}node-${one}:9093`).join(','),
    ...(!isStatic && isController ? { 'controller.quorum.auto.join.enable': 'true' } : {}),
    listeners: `PLAINTEXT://node-${id}:${clientPort}${isController ? `,CONTROLLER://node-${id}:9093` : ''}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': load.dataDirectories.join(','),
    ...(load.metadataDirectory === null ? {} : { 'metadata.log.dir': load.metadataDirectory }),
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': internalReplicas,
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': internalReplicas,
    'transaction.state.log.min.isr': load.nodeCount < 3 ? '1' : '2',
    ...tiering?.properties,
    ...load.properties,
  }
  const settings = settingsOf(id, new Map(Object.entries(properties)))
  const { config } = settings
  const journal = disk.inodeCount === undefined ? {} : { journal: { fileBytes: disk.journalFileBytes } }
  return {
    ...settings,
    ...journal,
    clusterId,
    config: { ...config, logSegmentBytes: load.segmentBytes ?? config.logSegmentBytes },
  }
}
