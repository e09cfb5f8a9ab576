/** Connects the trash of deleted topics to the parts of a broker. */
import { TrashKeeper, trashNoteSender } from '@kavka/broker'
import type { Incarnation } from '@kavka/broker'
import type { Metrics } from '@kavka/kernel'
import type { LogTrash } from '@kavka/storage'
import type { Feature, FeatureHost } from './feature.ts'

export function trashFeature(host: FeatureHost, incarnation: Incarnation): Feature {
  const keeper = new TrashKeeper(host.nodeId, {
    ...host,
    logger: host.loggers.get('kafka.log.LogManager'),
    send: trashNoteSender(host.nodeId, host.controller),
    brokerEpoch: () => incarnation.brokerEpoch,
    isRemovingLogsOf: (topicId) => host.replicas.isRemovingLogsOf(topicId),
  })
  return {
    publish: (image, changes, previous) => keeper.publish(image, changes, previous),
    registerMetrics: (metrics) => registerTrashMetrics(metrics, host.logs.trash, keeper),
    stop: () => keeper.stop(),
  }
}

function registerTrashMetrics(metrics: Metrics, trash: LogTrash, keeper: TrashKeeper): void {
  metrics.gauge({
    name: 'kavka_trash_topics',
    help: 'Deleted topics that have replicas in the trash of this broker.',
    collect: () => [[trash.topicIds.size]],
  })
  metrics.gauge({
    name: 'kavka_trash_bytes',
    help: 'Size of the deleted topics in the trash of a log directory.',
    labels: ['directory'],
    collect: () => trash.sizes().map(([directory, sizeBytes]) => [sizeBytes, directory]),
  })
  metrics.observedCounter({
    name: 'kavka_trash_evicted_bytes_total',
    help: 'Bytes erased from the trash before their expiry because a disk was nearly full.',
    collect: () => [[keeper.evictedBytesTotal]],
  })
}
