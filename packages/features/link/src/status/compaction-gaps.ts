import type { LinkProgress } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'

/** Finds the local replicas that were compacted under an earlier policy, or that may lack the successors of a gap. */
export function compactionGaps({ replicas }: LinkPorts): NonNullable<LinkProgress['compactionGaps']> {
  return [...replicas.partitions()].flatMap((view) => {
    const { cleaner, logEndOffset } = view.log
    const endOffset = cleaner.gapsEndOffset
    const isUnexpected = cleaner.isCompacted
      ? endOffset > logEndOffset && view.lineage.access !== 'read-only'
      : endOffset > view.records.startOffset
    return isUnexpected ? { ...view.topicPartition, endOffset } : []
  })
}
