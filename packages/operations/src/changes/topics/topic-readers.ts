/** The groups that a change of topics affects. */
import { nullIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { groupReports } from '../../admin/broker-report.ts'
import { counted, enumerated, numbered } from '../../diagnosis/wording.ts'
import type { Effect } from '../plan.ts'

export interface TopicReader {
  readonly topic: string
  readonly group: string
  readonly type: string
  readonly lag: number | null
  /** The group's offsets in all its topics. Absent if they were not read. */
  readonly offsets?: readonly (TopicPartition & { readonly offset: number })[] | undefined
}

export interface TopicReaders {
  readonly readers: readonly TopicReader[]
  /** For the plan's `unknown`. */
  readonly unknown: readonly string[]
}

export const NO_READERS: TopicReaders = { readers: [], unknown: [] }

/** Finds only the groups that the principal may describe. Apache Kafka has no such report. */
export async function topicReaders(client: KafkaClient, topics: readonly string[]): Promise<TopicReaders> {
  const { brokers } = await client.refresh([])
  const reports = await Promise.all(
    brokers.map(({ nodeId }) => groupReports(client, nodeId, 'totals').catch(nullIfFailed)),
  )
  const wanted = new Set(topics)
  const readers = reports
    .flatMap((report) => report ?? [])
    // Active groups come first, because a long list is cut.
    .toSorted((one, other) => Math.sign(other.memberCount) - Math.sign(one.memberCount) || (one.id < other.id ? -1 : 1))
    .flatMap(({ id: group, type, topics: read }) =>
      read.filter(({ topic }) => wanted.has(topic)).map(({ topic, lag }) => ({ topic, group, type, lag })),
    )
  const silent = brokers.filter((_, index) => reports[index] === null).map(({ nodeId }) => nodeId)
  const unknown = `More groups may be affected: ${numbered('broker', silent)} did not report any.`
  return { readers, unknown: silent.length === 0 ? [] : [unknown] }
}

/** Names the groups and streams applications that read the topic, with their lag. */
export function readerEffects({ readers }: TopicReaders, topic: string): readonly Effect[] {
  const names = readers
    .filter((reader) => reader.topic === topic)
    .map(({ group, type, lag }) => {
      const kind = type.toLowerCase() === 'streams' ? 'streams application, ' : ''
      return `${group} (${kind}lag ${lag ?? 'unknown'})`
    })
  if (names.length === 0) return []
  const text = `Topic ${topic} is read by ${counted(names.length, 'group')}: ${enumerated(names)}.`
  return [{ kind: 'affects', text, count: names.length }]
}
