import { topicPartitionName } from '@kavka/protocol'
import type { LinkProblem, LinkStatus } from '@kavka/protocol'
import { groupBy } from '../../cluster/group-by.ts'
import { listed } from '../wording.ts'

type Problem = Omit<LinkProblem, 'subject'> & { readonly subject: LinkProblem['subject'] | 'partitions' }

/** The errors that the runner and the partition leaders are retrying. */
export function linkProblemsOf({ sync, topics }: LinkStatus): string[] {
  const ofLeaders = topics
    .flatMap(({ partitions }) => partitions)
    .flatMap(({ state, progress }): Problem[] =>
      state === 'stopped' || progress === null || progress.problem === null
        ? []
        : [{ subject: 'partitions', name: topicPartitionName(progress), message: progress.problem }],
    )
  return linkProblemTexts([...(sync?.problems ?? []), ...ofLeaders])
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
