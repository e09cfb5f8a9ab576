import { topicPartitionName } from '@kavka/protocol'
import type { LinkProblem, LinkStatus, TopicPartition } from '@kavka/protocol'
import { groupBy } from '../../cluster/group-by.ts'
import { listed } from '../wording.ts'

type Problem = Omit<LinkProblem, 'subject'> & { readonly subject: LinkProblem['subject'] | 'partitions' }

/** The errors that the runner and the partition leaders are retrying, and failed verifications. */
export function linkProblemsOf({ name, sync, topics }: LinkStatus): string[] {
  const ofLeaders = topics
    .flatMap(({ partitions }) => partitions)
    .flatMap(({ state, progress }): Problem[] =>
      state === 'stopped' || progress === null || progress.problem === null
        ? []
        : [{ subject: 'partitions', name: topicPartitionName(progress), message: progress.problem }],
    )
  const differences = topics
    .flatMap(({ partitions }) => partitions)
    .flatMap(({ state, progress }) =>
      state !== 'copying' || progress?.difference === undefined
        ? []
        : linkDifferenceText(name, progress, progress.difference),
    )
  return [...linkProblemTexts([...(sync?.problems ?? []), ...ofLeaders]), ...differences]
}

export function linkDifferenceText(link: string, partition: TopicPartition, difference: string): string {
  const topic = `--topic ${partition.topic}`
  return `Partition ${topicPartitionName(partition)} failed its last verification. ${difference}. Repeat \`kavka link verify ${link} ${topic}\` after a repair. If the source has the right records, run \`kavka link resolve ${link} recopy ${topic}\`. If a compacted topic then differs again, write its current values again in the source. To keep the copy as it is, run \`kavka link resolve ${link} accept ${topic}\``
}

/** Returns one text per message, because an unreachable source fails every partition in the same way. */
export function linkProblemTexts(problems: readonly Problem[]): string[] {
  return [...groupBy(problems, ({ subject, message }) => `${subject} ${message}`).values()].map((same) => {
    const { subject, message } = same[0]!
    const names = same.flatMap(({ name }) => name ?? [])
    if (names.length === 0) return message
    const words = message.split(/[\s'"`,:]+|\.(?: |$)/)
    const isNamed = words.some((word, at) => word === names[0] && `${words[at - 1]?.toLowerCase()}s` === subject)
    if (names.length === 1) return isNamed ? message : `${names[0]}: ${message}`
    return `${names.length} ${subject} (${listed(names)}): ${message}`
  })
}

export function isSourceFailing(sync: LinkStatus['sync']): boolean {
  return sync?.problems.some(({ subject }) => subject === 'source') ?? false
}
