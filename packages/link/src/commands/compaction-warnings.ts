/** Names the partitions in which local compaction affects a rewind or reversal, also under an earlier policy. */
import { topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import { clusterProgress } from '../status/cluster-progress.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

export async function compactionWarnings({ ports }: Command, rewinds: readonly Rewind[]): Promise<string[]> {
  const partial = rewinds.filter(({ offset }) => offset > 0)
  if (partial.length === 0) return []
  const progress = await clusterProgress(ports, ZERO_UUID)
  const isCompacted = ({ topic }: Rewind): boolean => ports.topicConfig(topic).cleanupPolicy.includes('compact')
  const wasCompacted = (one: Rewind): boolean => !isCompacted(one) && progress.gapsEndOf(one) > 0
  // Only each replica knows whether compaction has replaced shared records by diverged ones.
  const mayBeEmptied = (one: Rewind): boolean =>
    ((isCompacted(one) || wasCompacted(one)) && one.records > 0) || progress.gapsEndOf(one) > one.offset
  const [emptied, former] = [mayBeEmptied, wasCompacted].map((holds) =>
    partial.filter(holds).map(topicPartitionName).join(', '),
  )
  const warnings: string[] = []
  if (emptied !== '')
    warnings.push(
      `The link may set these compacted partitions aside completely and copy them again: ${emptied}. Keep their consumers stopped until \`kavka link status\` shows no lag. The records that compaction had replaced by diverged ones then return at their old offsets, so move the local groups that need every key to the start`,
    )
  if (former !== '')
    warnings.push(
      `These partitions were compacted earlier, so they can lack records that the source keeps: ${former}. Run \`kavka link verify\` before you promote them`,
    )
  return warnings
}
