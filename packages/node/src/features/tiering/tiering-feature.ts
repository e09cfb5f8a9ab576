/** Connects tiered storage to the parts of a broker. */
import { dirname } from 'node:path'
import { CLUSTER } from '@kavka/broker'
import { tierOf } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { TIERING_VERDICT_KINDS } from '@kavka/operations'
import type { ReportOf, TieringReport } from '@kavka/protocol'
import type { BatchWorkers } from '@kavka/storage'
import { Tiering, tieringReport } from '@kavka/tiering'
import type { ReplicaStatus } from '@kavka/tiering'
import { spaceOf } from '../../metrics/disk-metrics.ts'
import type { World } from '../../world/world.ts'
import type { Feature, FeatureHost } from '../feature.ts'
import { registerTieringMetrics } from './tiering-metrics.ts'

export interface TieringDependencies extends Pick<World, 'fs' | 'openObjectStore'> {
  readonly batchWorkers: BatchWorkers
}

export function tieringFeature(host: FeatureHost, deps: TieringDependencies): Feature & { readonly service: Tiering } {
  const tiering = new Tiering({
    ...host,
    batchWorkers: deps.batchWorkers,
    partitions: () => host.replicas.partitions(),
    logger: host.loggers.get('kafka.log.remote.RemoteLogManager'),
    openStore: (settings) => deps.openObjectStore(settings),
  })
  const isUsed = (): boolean => host.publishedImage().tiers.byId.size > 0
  const reportOf = (statuses: readonly ReplicaStatus[]): TieringReport =>
    tieringReport(statuses, {
      config: host.config(),
      wallMs: host.scheduler.wallMs(),
      directoryOf: (log) => dirname(log.directory),
      spaceOf: (directory) => spaceOf(deps.fs, directory),
    })
  return {
    service: tiering,
    prepare: (image) => tiering.publish(image),
    reports: {
      // The report is empty instead of denied, so that listing topics never shows up as a failed request.
      tiers: (query, may) =>
        tierSizes(
          host.publishedImage(),
          (topic) => (query ?? topic) === topic && may('Describe Topic', topic) && may('Describe Cluster', CLUSTER),
        ),
    },
    selfReport: () => ({ tiering: isUsed() ? reportOf(tiering.statuses()) : undefined }),
    redact({ tiering: report }, { isVisible, mayDescribeCluster }) {
      if (!report || !mayDescribeCluster) return { tiering: undefined }
      const troubles = report.troubles.map((one) => ({ ...one, topics: one.topics.filter(isVisible) }))
      return { tiering: { ...report, troubles } }
    },
    registerMetrics: (metrics) => registerTieringMetrics(metrics, host.scheduler, { tiering, reportOf }),
    unusedVerdicts: () => (isUsed() ? [] : TIERING_VERDICT_KINDS),
    stop: () => tiering.stop(),
  }
}

function tierSizes(image: MetadataImage, isWanted: (topic: string) => boolean): ReportOf<'tiers'> {
  return [...image.topics.byName.values()].flatMap(({ id, name, partitions }) => {
    const tier = tierOf(image, id)
    if (tier === null || !isWanted(name)) return []
    return [[name, partitions.map((_, index) => tier.partitions.get(index)?.sizeBytes ?? 0)] as const]
  })
}
