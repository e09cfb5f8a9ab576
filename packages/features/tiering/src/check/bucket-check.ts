/**
 * Runs one request of a bucket check: the partitions of each tier in order, and then the search for unknown prefixes.
 * The position is in the request, so the broker keeps nothing between requests. Any broker can check every partition.
 */
import { success } from '@kavka/kernel'
import { tierOf } from '@kavka/controller'
import type { MetadataImage, Tier } from '@kavka/controller'
import type { CheckBucketRequest, CheckBucketResponse } from '@kavka/protocol'
import type { Outcome } from '../bucket/bucket.ts'
import { isInheriting } from '../inherited-objects.ts'
import type { TieringContext } from '../tiering-context.ts'
import type { CheckContext, Findings } from './check-context.ts'
import { PartitionCheck } from './partition-check.ts'
import { findUnknownObjects } from './unknown-objects.ts'

/** A response is due after this time or with this many findings. The step in progress is completed first. */
const REQUEST_MS = 3_000
const FINDINGS_MAX = 1_000
const NO_POSITION = { tierId: '', partition: 0, offset: 0, endOffset: 0, token: null }

type Position = CheckBucketResponse['next']

export interface TieredTopic {
  readonly topic: string
  readonly isInTrash: boolean
  readonly tier: Tier
}

export type CheckPorts = Pick<TieringContext, 'bucket' | 'downloads' | 'image' | 'clusterId' | 'scheduler'> &
  Pick<CheckContext, 'catchUp' | 'oldestManifest'>

/** Returns the live and the deleted topics that have a tier, in the order of the tier IDs. */
export function tieredTopics(image: MetadataImage): TieredTopic[] {
  const byTier = new Map<string, TieredTopic>()
  const topics = [
    ...Array.from(image.trash.values(), ({ topic: { name, topicId } }) => ({ name, id: topicId, isInTrash: true })),
    ...Array.from(image.topics.byName.values(), ({ name, id }) => ({ name, id, isInTrash: false })),
  ]
  for (const { name, id, isInTrash } of topics) {
    const tier = tierOf(image, id)
    if (tier !== null) byTier.set(tier.id, { topic: name, isInTrash, tier })
  }
  return [...byTier.values()].toSorted((a, b) => (a.tier.id < b.tier.id ? -1 : 1))
}

/** `topics` is a selection of `tieredTopics`. */
export async function checkBucket(
  ports: CheckPorts,
  request: CheckBucketRequest,
  topics: readonly TieredTopic[],
): Outcome<Findings & { readonly next: Position }> {
  const { scheduler } = ports
  const { verify, deleteOrphans, from } = request
  const found: Findings = {
    partitions: 0,
    inheritedPartitions: 0,
    objects: 0,
    sizeBytes: 0,
    faults: [],
    orphans: [],
    unknown: [],
  }
  const dueMs = scheduler.monotonicMs() + REQUEST_MS
  const isDue = (): boolean =>
    scheduler.monotonicMs() >= dueMs ||
    found.faults.length + found.orphans.length + found.unknown.length >= FINDINGS_MAX
  const context: CheckContext = { ...ports, verify, deleteOrphans, isDue, found }
  const isPastTiers = from?.tierId === NO_POSITION.tierId
  const next = isPastTiers ? success(null) : await checkTiers(context, topics, from)
  if (!next.ok) return next
  if (next.value !== null || request.topic !== null) return success({ ...found, next: next.value })
  let token = isPastTiers ? from.token : null
  do {
    const listed = await findUnknownObjects(context, token)
    if (!listed.ok) return listed
    token = listed.value
  } while (token !== null && !isDue())
  return success({ ...found, next: token === null ? null : { ...NO_POSITION, token } })
}

async function checkTiers(context: CheckContext, topics: readonly TieredTopic[], from: Position): Outcome<Position> {
  const { found } = context
  for (const { topic, isInTrash, tier } of topics) {
    const tierId = tier.id
    if (from !== null && tierId < from.tierId) continue
    const resumed = from?.tierId === tierId ? from : null
    for (const partition of [...tier.partitions.keys()].toSorted((a, b) => a - b)) {
      if (partition < (resumed?.partition ?? 0)) continue
      if (isInheriting(context.image(), tier.topicId, partition)) {
        found.inheritedPartitions++
        continue
      }
      if (found.partitions > 0 && context.isDue())
        return success({ ...NO_POSITION, tierId, partition, endOffset: tier.partitions.get(partition)!.endOffset })
      const position = resumed?.partition === partition ? resumed : null
      const rest = await new PartitionCheck(context, { topic, isInTrash, tierId, partition }, position).run()
      if (!rest.ok) return rest
      if (rest.value !== null) return success({ ...rest.value, tierId, partition })
      found.partitions++
    }
  }
  return success(null)
}
