/** Finds the partitions in which local compaction affects a rewind or reversal, also under an earlier policy. */
import { topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import { clusterProgress } from '../status/cluster-progress.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

/** The returned rewinds have `mayEmptyLog`. */
export async function compactionEffects<Planned extends Rewind>({ ports }: Command, planned: readonly Planned[]) {
  const progress = await clusterProgress(ports, ZERO_UUID)
  const [emptied, doubtful] = [[], []] as [string[], string[]]
  const rewinds = planned.map((one) => {
    const isCompacted = ports.topicConfig(one.topic).cleanupPolicy.includes('compact')
    const gapsEnd = progress.gapsEndOf(one)
    if (one.offset === 0 || one.restarts === true || (!isCompacted && gapsEnd === 0)) return one
    // Only each replica knows whether compaction has replaced shared records by diverged ones.
    const mayEmptyLog = one.records > 0 || gapsEnd > one.offset
    if (mayEmptyLog) emptied.push(topicPartitionName(one))
    if (!isCompacted || one.hasLostRecords === true) doubtful.push(topicPartitionName(one))
    return { ...one, mayEmptyLog }
  })
  const warnings: string[] = []
  if (emptied.length > 0)
    warnings.push(
      `The link may set these compacted partitions aside completely and copy them again: ${emptied.join(', ')}. Keep their consumers stopped until \`kavka link status\` shows no lag, and then run \`kavka link verify\`. The records that compaction had replaced by diverged ones return at their old offsets, so move the local groups that need every key to the start`,
    )
  if (doubtful.length > 0)
    warnings.push(
      `These partitions were compacted under an earlier policy or before a loss of records, so they can lack records that the source keeps: ${doubtful.join(', ')}. Run \`kavka link verify\` before you promote them`,
    )
  return { rewinds, warnings }
}
