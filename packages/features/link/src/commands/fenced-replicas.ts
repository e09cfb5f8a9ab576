/**
 * An isolated broker does not learn of a rewind, and keeps serving the replaced records. The cluster cannot tell it
 * from a dead broker, which must not block the command.
 */
import type { MetadataImage } from '@kavka/controller'
import { listed } from '@kavka/operations'
import type { Rewind } from './rewound-groups.ts'

export function fencedReplicaWarnings({ brokers, topics }: MetadataImage, replaced: readonly Rewind[]): string[] {
  const replicas = new Set(
    replaced.flatMap(({ topic, partition }) => topics.byName.get(topic)?.partitions[partition]?.replicas ?? []),
  )
  const ids = [...brokers.values()]
    .filter(({ id, fenced, inControlledShutdown }) => fenced && !inControlledShutdown && replicas.has(id))
    .map(({ id }) => String(id))
  return ids.length === 0
    ? []
    : [
        `These brokers are fenced: ${listed(ids)}. If one is isolated and still runs, it serves the replaced records, and a consumer that reads them can skip the new ones. Stop or reconnect these brokers before you start consumers`,
      ]
}
