/** Finds the partitions in which local compaction affects a rewind or reversal, also under an earlier policy. */
import { topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import { clusterProgress } from '../status/cluster-progress.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

/** The returned rewinds have `mayEmptyLog`. */
export async function compactionEffects<Planned extends Rewind>({ ports }: Command, planned: readonly Planned[]) {
  const progress = await clusterProgress(ports, ZERO_UUID)
  const rewinds = planned.map((one) => {
    const gapsEnd = progress.gapsEndOf(one)
    const hasGaps = gapsEnd > 0 || ports.topicConfig(one.topic).cleanupPolicy.includes('compact')
    // Only each replica knows whether compaction has replaced shared records by diverged ones.
    return { ...one, mayEmptyLog: one.offset > 0 && hasGaps && (one.records > 0 || gapsEnd > one.offset) }
  })
  const emptied = rewinds.filter(({ mayEmptyLog }) => mayEmptyLog).map(topicPartitionName)
  const warning = `The link may set these compacted partitions aside completely and copy them again: ${emptied.join(', ')}. Keep their consumers stopped until \`kavka link status\` shows no lag. The records that compaction had replaced by diverged ones return at their old offsets, so move the local groups that need every key to the start`
  return { rewinds, warnings: emptied.length === 0 ? [] : [warning] }
}
