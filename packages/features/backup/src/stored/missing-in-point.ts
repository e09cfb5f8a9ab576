/** Finds the objects that a restore from a point would need and the bucket lacks, including those of the tiers. */
import { success } from '@kavka/kernel'
import { MissingObjectSearch, partitionPrefix, StoredPartition } from '@kavka/tiering'
import type { MissingObject, Outcome } from '@kavka/tiering'
import { DONE } from '../backup-context.ts'
import type { BackupContext } from '../backup-context.ts'
import type { BackedUpLog, PointContent } from './point-content.ts'
import type { StoredBackup } from './stored-backup.ts'

const CONCURRENT_LOGS_MAX = 8

export interface MissingInPoint extends MissingObject<BackedUpLog> {
  readonly isTiered: boolean
}

export async function findMissingInPoint(
  { bucketAt }: Pick<BackupContext, 'bucketAt'>,
  stored: StoredBackup,
  { clusterId, topics, logs }: PointContent,
  isWanted: (log: BackedUpLog) => boolean = () => true,
): Outcome<{ readonly missing: MissingInPoint[]; readonly requests: number }> {
  const { bucket } = stored
  const origins = new Map(topics.map(({ topicId, tierOrigins }) => [topicId, tierOrigins]))
  const own = new MissingObjectSearch<BackedUpLog>(stored)
  const missing: MissingInPoint[] = []
  let requests = 0
  const finish = async (search: MissingObjectSearch<BackedUpLog>): Outcome<void> => {
    const found = await search.finish()
    if (!found.ok) return found
    for (const one of found.value) missing.push({ ...one, isTiered: search !== own })
    requests += search.requests
    return DONE
  }
  const searchLog = async (log: BackedUpLog): Outcome<void> => {
    const { topicId, partition, startOffset, endOffset, tier } = log
    const added = await own.add({ owner: log, objects: stored.objectsOf(log), startOffset, endOffset }, log)
    if (!added.ok || tier === null) return added
    const objects = new StoredPartition(bucket, partitionPrefix(clusterId, tier.tierId, partition), (name) =>
      (origins.get(topicId) ?? []).map(({ url, prefix }) => ({
        bucket: bucketAt(url),
        key: `${prefix}${partition}/${name}`,
      })),
    )
    const search = new MissingObjectSearch<BackedUpLog>(objects)
    const range = { owner: log, objects, startOffset: tier.startOffset, endOffset: startOffset }
    const tiered = await search.add(range, tier)
    return tiered.ok ? finish(search) : tiered
  }
  for (const left = logs.filter(isWanted); left.length > 0;) {
    const failed = (await Promise.all(left.splice(0, CONCURRENT_LOGS_MAX).map(searchLog))).find(({ ok }) => !ok)
    if (failed?.ok === false) return failed
  }
  const finished = await finish(own)
  return finished.ok ? success({ missing, requests }) : finished
}
