/** Connects tiered storage to the parts of a broker. */
import { dirname } from 'node:path'
import type { DynamicConfig } from '@kavka/broker'
import type { ControllerChannel } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import type { TieringReport } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { BatchWorkers } from '@kavka/storage'
import { Tiering, tieringReport } from '@kavka/tiering'
import type { ReplicaStatus } from '@kavka/tiering'
import { spaceOf } from '../metrics/disk-metrics.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

export interface TieringSideDependencies
  extends PartDependencies, Pick<World, 'calendar' | 'random' | 'openObjectStore'> {
  readonly batchWorkers: BatchWorkers
}

interface BrokerParts {
  readonly channel: ControllerChannel
  readonly dynamicConfig: DynamicConfig
  readonly partitions: () => Iterable<PartitionView>
}

export function createTiering(
  { config, clusterId }: NodeSettings,
  { channel, dynamicConfig, partitions }: BrokerParts,
  deps: TieringSideDependencies,
): Tiering {
  const { scheduler, calendar, random, batchWorkers, loggers } = deps
  return new Tiering({
    nodeId: nodeId(config.nodeId),
    clusterId,
    controller: channel,
    scheduler,
    calendar,
    random,
    batchWorkers,
    partitions,
    logger: loggers.get('kafka.log.remote.RemoteLogManager'),
    config: () => dynamicConfig.current,
    topicConfig: (topic) => dynamicConfig.topicConfig(topic),
    openStore: (settings) => deps.openObjectStore(settings),
  })
}

export function reportOnTiering(
  { context }: Tiering,
  statuses: readonly ReplicaStatus[],
  fs: World['fs'],
): TieringReport {
  return tieringReport(statuses, {
    config: context.config(),
    wallMs: context.scheduler.wallMs(),
    directoryOf: (log) => dirname(log.directory),
    spaceOf: (directory) => spaceOf(fs, directory)[0] ?? null,
  })
}
