/** X6: a group that commits once per partition in the original cluster, and never runs again. */
import { ConsumerMember } from './group-members.ts'
import type { Lineage, PartitionId } from './link-history.ts'
import { eventually } from './settled-checks.ts'
import type { Site } from './site.ts'

const GROUP = 'monthly-report'
const OFFSET = 1

export async function runIdleGroup(original: Site): Promise<void> {
  const member = new ConsumerMember(original.newClient('idle'), GROUP)
  const committed = new Set<Lineage>()
  for (; !original.isStandby; await original.sleep(500))
    for (const id of original.partitions) {
      const { lineage, highWatermark } = original.history.of(id)
      if (committed.has(lineage) || highWatermark < OFFSET || original.isStandby) continue
      committed.add(lineage)
      await member.commit(id, OFFSET, -1)
    }
}

/** The deletion of copied records must raise the offset, and nothing else may. */
export function judgeIdleGroup(site: Site, id: PartitionId): Promise<void> {
  const member = new ConsumerMember(site.client, GROUP)
  return eventually(site, 'X6 OffsetIsInRange', async () => {
    const record = site.cluster.image.links.topics.get(id.topicId)?.partitions.get(id.partition)
    if (record === undefined) return null
    const offset = await member.committed(id)
    const startOffset = site.leaderView(id)?.records.startOffset
    if (offset === null || startOffset === undefined) return `${id.topic}-${id.partition} cannot be read`
    const isTooLow =
      offset >= 0 && offset < Math.min(startOffset, record.state === 'writable' ? record.cut.nextOffset : Infinity)
    // A new leader can still have records that the former one has deleted.
    const isTooHigh = offset > Math.max(OFFSET, startOffset, site.history.of(id).lineage.trimmedOffset)
    return isTooLow || isTooHigh ? `${id.topic}-${id.partition} starts at ${startOffset}, the group at ${offset}` : null
  })
}
