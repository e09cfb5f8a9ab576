import { topicPartitionName } from '@kavka/protocol'
import { diagnosis, named } from './assessment.ts'
import type { Rule } from './assessment.ts'

export const blockedDeadLetters: Rule = ({ partitions }) => {
  const blocked = partitions.filter(({ position }) => position?.blockedDeadLetters !== undefined)
  if (blocked.length === 0) return null
  return diagnosis('dlq-blocked', blocked, {
    summary: `The dead-letter records of ${named(blocked)} cannot be written to ${blocked[0]!.position!.blockedDeadLetters!.replace(/\.$/, '')}.`,
    advice: 'Fix the dead-letter queue (DLQ) topic. The broker keeps the records and retries every second.',
    evidence: [`${topicPartitionName(blocked[0]!)} stops delivering when too many of its records wait.`],
  })
}
