/** The progress of restores: UpdateRestore, and the removal of entries whose topics are erased. */
import { ErrorCode } from '@kavka/protocol'
import type { UpdateRestoreRequest } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { partitionChange } from '../records.ts'
import type { MetadataRecord } from '../records.ts'
import { isLoadingFromBackup } from '../restores-part.ts'
import { isLiveOrRestorable } from '../trash/trashed-topics.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { withLosses } from './restore-losses.ts'

const RECORDS_PER_PASS_MAX = 1_000

export function decideUpdateRestore({ image }: DecisionContext, request: UpdateRestoreRequest): Update {
  const { restoreId, action, topicId, partition } = request
  const restore = image.restores.byId.get(restoreId)
  if (action === 'complete')
    return updated(restore?.state === 'running' ? [{ ...restore, kind: 'restore', state: 'complete' }] : [])
  if (action === 'allow-data-loss' || action === 'lost') {
    if (restore === undefined) return updated([])
    const losses = withLosses(restore.losses, request.losses)
    return updated([{ ...restore, kind: 'restore', allowsDataLoss: true, losses }])
  }
  if (action === 'loaded') return decideLoaded(image, request)
  const progress = image.restores.topics.get(topicId)?.progress.get(partition)
  return updated(progress === undefined ? [] : [{ ...progress, kind: 'restore-progress', isTierCopied: true }])
}

/** The last partition opens the topic. New leader epochs make its replicas and coordinators notice that. */
function decideLoaded(image: MetadataImage, request: UpdateRestoreRequest): Update {
  const { topicId, partition, leaderEpoch, nextOffset, timeMs: loadedAtMs } = request
  if (!isLoadingFromBackup(image, topicId)) return updated([])
  const registrations = image.topics.byId.get(topicId)?.partitions ?? []
  if (registrations[partition]?.leaderEpoch !== leaderEpoch)
    return rejected(ErrorCode.FENCED_LEADER_EPOCH, 'The partition has another leader')
  const { progress, partitions } = image.restores.topics.get(topicId)!
  const isLast = !progress.has(partition) && progress.size + 1 === partitions.length
  return updated([
    { kind: 'restore-progress', topicId, partition, nextOffset, isTierCopied: false, loadedAtMs },
    ...(isLast ? registrations : []).map((one) =>
      partitionChange(topicId, one.partition, { leader: one.leader ?? 'unchanged' }),
    ),
  ])
}

export function restoreUpkeep(image: MetadataImage): MetadataRecord[] {
  const topics = [...image.restores.topics.values()]
  const used = new Set(topics.map(({ restoreId }) => restoreId))
  // A restore that is continued must not create a deleted topic's ID again.
  const erased = topics.filter(
    ({ topicId, restoreId }) =>
      !isLiveOrRestorable(image, topicId) && image.restores.byId.get(restoreId)?.state !== 'creating',
  )
  const unused = [...image.restores.byId.values()].filter(
    ({ restoreId, state, isWholeCluster }) => state === 'complete' && !isWholeCluster && !used.has(restoreId),
  )
  return [
    ...erased.map(({ progress: _, ...topic }) => ({ ...topic, kind: 'topic-from-backup', partitions: [] }) as const),
    ...unused.map((restore) => ({ ...restore, kind: 'restore', state: 'removed' }) as const),
  ].slice(0, RECORDS_PER_PASS_MAX)
}
