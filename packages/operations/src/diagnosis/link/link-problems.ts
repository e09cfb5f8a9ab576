import { linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkFinding, LinkProblem, LinkStatus } from '@kavka/protocol'
import { counted, listed } from '../wording.ts'
import { stoppedPartitionsOf } from './stopped-partitions.ts'

type Problem = Omit<LinkProblem, 'subject'> & { readonly subject: LinkProblem['subject'] | 'partitions' }

/** The errors that the runner and the partition leaders are retrying, and the stopped partitions. */
export function problemFindings(link: LinkStatus): LinkFinding[] {
  const partitions = link.topics.flatMap((topic) => (topic.state === 'linked' ? topic.partitions : []))
  const copying = partitions.flatMap(({ state, progress }) => (state === 'stopped' ? [] : (progress ?? [])))
  const ofLeaders = copying.flatMap(({ problem, ...partition }): Problem[] =>
    problem === null ? [] : [{ subject: 'partitions', name: topicPartitionName(partition), message: problem }],
  )
  const stops = stoppedPartitionsOf(link).map(({ topic, partitions: [first, ...others], reason, message }) => {
    const more = others.length === 0 ? '' : `, like ${counted(others.length, 'more partition')} of the topic`
    const code = reason === 'different' ? 'copy-differs' : 'partition-stopped'
    return linkFinding(code, 'topics', `Partition ${topic}-${first} has stopped${more}. ${message}`)
  })
  return [...retriedFindings([...(link.sync?.problems ?? []), ...ofLeaders]), ...stops]
}

export function retriedFindings(problems: readonly Problem[]): LinkFinding[] {
  return [...Map.groupBy(problems, ({ subject }) => subject)].flatMap(([subject, same]) => {
    const code = subject === 'source' || subject === 'metadata' ? 'source-unreachable' : 'copy-failed'
    return linkProblemTexts(same).map((text) => linkFinding(code, subject === 'partitions' ? 'topics' : subject, text))
  })
}

/** Returns one text per message, because an unreachable source fails every partition in the same way. */
export function linkProblemTexts(problems: readonly Problem[]): string[] {
  return [...Map.groupBy(problems, ({ subject, message }) => `${subject} ${message}`).values()].map((same) => {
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
