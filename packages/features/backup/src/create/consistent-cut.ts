/**
 * Pins every partition of the cluster at offsets that belong together.
 *
 * 1. `begin`: the leaders pin the starts of their logs. A client deletes records after it has processed them, so the
 *    point has the results and the committed offsets of every record that it lacks.
 * 2. `hold`: each transaction coordinator delays new commit markers and completes those in flight. Until the release,
 *    a transaction has its commit marker below the high watermark of all its partitions, or of none.
 * 3. `pin`: the leaders note their log end offsets. A record is pinned before the records that it refers to, so those
 *    are included: committed offsets first, then the share group state, then the topics, and the schemas last.
 *    A first round pins nothing, and only makes each leader delay its acknowledgments. A write was therefore
 *    acknowledged before the first pin, and is in the point, or after the last pin, and no write that has waited for it
 *    is in the point. The delay starts this late because one slow replica can make step 2 last for seconds.
 * 4. `release`: each broker confirms that its hold has lasted.
 * 5. The controller confirms that no leader has changed, so no other broker has committed records or sent markers.
 */
import { success } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC } from '@kavka/protocol'
import type { BackupStepRequest, BackupStepResponse, NodeId, Uuid } from '@kavka/protocol'
import { allDone, problem, updateBackup } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import type { BackedUpTopic } from '../stored/point-content.ts'
import { backedUpTopics, hasSameLeaders } from './point-scope.ts'

export type SendStep = (brokerId: NodeId, step: Partial<BackupStepRequest>) => Work<BackupStepResponse>

interface CutOptions {
  readonly leaders: readonly NodeId[]
  readonly send: SendStep
  readonly holdMs: number
  readonly excludedIds: ReadonlySet<Uuid>
}

/** The leaders of `before` have prepared. Returns the metadata that describes the pinned partitions. */
export async function pinAll(
  context: BackupContext,
  before: MetadataImage,
  { leaders, send, holdMs, excludedIds }: CutOptions,
): Work<{ readonly image: MetadataImage; readonly topics: readonly BackedUpTopic[] }> {
  const schemas = context.config().kavkaSchemaRegistryTopic
  const pin = (topic: string) => (before.topics.byName.has(topic) ? [{ step: 'pin', topic }] : [])
  const steps = [
    { step: 'begin' },
    { step: 'hold', holdMs },
    // A broker of release 0.4.0 would abandon the attempt at a step with a new name.
    { step: 'pin', topic: '' },
    ...pin(GROUP_METADATA_TOPIC),
    ...pin(SHARE_GROUP_STATE_TOPIC),
    { step: 'pin', exceptTopic: schemas },
    ...pin(schemas),
    { step: 'release' },
  ]
  for (const step of steps) {
    const done = await allDone(leaders.map((brokerId) => send(brokerId, step)))
    if (!done.ok) return done
  }
  const synced = await updateBackup(context, { action: 'sync' })
  if (!synced.ok) return synced
  const image = context.image()
  if (!hasSameLeaders(before, image, excludedIds)) return problem('A leader or a topic changed during the attempt')
  return success({ image, topics: backedUpTopics(context, excludedIds) })
}
