/** Deletes the records of a topic before a position. */
import {
  BrokerError,
  deleteRecords,
  describeConfigs,
  listedOffsetsAt,
  noneIfFailed,
  positionIn,
  resolvePosition,
} from '@kavka/client'
import type { Position, ResolvedPosition } from '@kavka/client'
import { ConfigResourceType, ErrorCode, isInternalTopic, offsetsBetween } from '@kavka/protocol'
import type { OffsetGap } from '@kavka/protocol'
import { describeLinks } from '../../admin/links.ts'
import { counted } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal, Target } from '../plan.ts'
import { chosenPartitions, existingTopics, READ_TIMEOUT, topicTarget } from './existing-topics.ts'
import { NO_READERS, readerEffects } from './topic-readers.ts'
import type { TopicReaders } from './topic-readers.ts'
import { readersWithOffsets, unreadEffects } from './unread-records.ts'

/** The clock of the host that computed a time may be ahead. */
const CLOCK_SKEW_MS = 60_000

export interface PartitionOffset {
  readonly partition: number
  readonly offset: number
}

export interface RecordDeletion {
  readonly topic: string
  /** A position, such as `end` or `@-2h`, or the first offset to keep in each partition. */
  readonly before: string | readonly PartitionOffset[]
  readonly partitions?: readonly number[] | undefined
  /** Brokers protect only Kafka's internal topics. A node also knows the topic of its schema registry. */
  readonly isInternal?: boolean
}

export interface RecordDeletionEvidence extends TopicReaders {
  readonly target: Target
  /** `wanted` can be outside the log. */
  readonly ranges: readonly (Pick<ResolvedPosition, 'partition' | 'start' | 'end'> & {
    readonly wanted: number
    readonly gaps?: readonly OffsetGap[] | undefined
  })[]
  readonly isInFuture: boolean
  /** The cluster link that copies the topic. */
  readonly link: string | null
  readonly isCompactedOnly: boolean
}

export const deleteRecordsChange: Change<
  RecordDeletion,
  RecordDeletionEvidence,
  readonly PartitionOffset[],
  readonly PartitionOffset[]
> = {
  async read(client, { topic, before, partitions: numbers }, isShown) {
    const given = new Map(typeof before === 'string' ? [] : before.map((one) => [one.partition, one.offset]))
    const nowMs = client.scheduler.wallMs()
    const position = typeof before === 'string' ? parsedPosition(before, nowMs) : ({ kind: 'end' } as const)
    const views = await existingTopics(client, [topic])
    const partitions = chosenPartitions(views, typeof before === 'string' ? numbers : [...given.keys()])
    const [resolved, readers, links, configs] = await Promise.all([
      resolvePosition(partitions, position, (time) =>
        listedOffsetsAt(client, partitions, time, { ...READ_TIMEOUT, withGaps: true }),
      ),
      isShown ? readersWithOffsets(client, [topic]) : NO_READERS,
      // The broker enforces both limits, so a principal that cannot read them loses only a clear message.
      describeLinks(client).catch(noneIfFailed),
      describeConfigs(client, { type: ConfigResourceType.TOPIC, name: topic }).catch(noneIfFailed),
    ])
    return {
      ...readers,
      target: topicTarget(views[0]!),
      ranges: resolved.map((range) => ({
        ...range,
        wanted: given.get(range.partition) ?? (position.kind === 'offset' ? position.value : range.offset),
      })),
      isInFuture: position.kind === 'time' && position.value > nowMs + CLOCK_SKEW_MS,
      link:
        links.find(({ topics }) => topics.some(({ name, state }) => name === topic && state === 'linked'))?.name ??
        null,
      isCompactedOnly: configs.some(({ name, value }) => name === 'cleanup.policy' && value === 'compact'),
    }
  },

  plan(input, evidence) {
    const steps = evidence.ranges.map(({ partition, wanted }) => ({ partition, offset: wanted }))
    const refusals = [...refusalsOf(input, evidence)]
    return {
      summary: `Delete records of topic ${input.topic}`,
      targets: [evidence.target],
      effects: refusals.length > 0 ? [] : effectsOf(input.topic, evidence),
      unknown: evidence.unknown,
      refusals,
      steps,
      pinned: { before: steps },
    }
  },

  async apply(client, steps, { topic }) {
    const wanted = steps.map(({ partition, offset }) => ({ topic, partition, beforeOffset: offset }))
    return (await deleteRecords(client, wanted)).map(({ item: { partition }, value, error }) => {
      if (value !== null) return { partition, offset: value }
      if (!(error instanceof BrokerError)) throw error!
      throw new BrokerError(error.code, `Failed to delete the records of ${topic}-${partition}: ${error.message}`)
    })
  },
}

function* refusalsOf({ topic, isInternal }: RecordDeletion, evidence: RecordDeletionEvidence): Iterable<Refusal> {
  if (isInternal === true || isInternalTopic(topic)) {
    yield { code: 'INVALID_TOPIC_EXCEPTION', text: `Cannot delete records of ${topic}: it is an internal topic.` }
  } else if (evidence.link !== null) {
    const text = `Topic ${topic} is read-only, because cluster link ${evidence.link} copies it. Delete the records in the source.`
    yield { code: 'POLICY_VIOLATION', text }
  } else if (evidence.isCompactedOnly) {
    const text = `Topic ${topic} has cleanup.policy=compact, which keeps the latest record of each key. To delete these records too, first set cleanup.policy=compact,delete.`
    yield { code: 'POLICY_VIOLATION', text }
  }
  const short = evidence.ranges.find(({ wanted, end }) => wanted > end)
  const remedy = 'To delete all records, use the position end.'
  if (short !== undefined) {
    const text = `Offset ${short.wanted} is past the end of partition ${short.partition} of ${topic}, which is ${short.end}. ${remedy}`
    yield { code: 'OFFSET_OUT_OF_RANGE', text }
  }
  if (evidence.isInFuture) yield { code: 'OFFSET_OUT_OF_RANGE', text: `The time is in the future. ${remedy}` }
}

function effectsOf(topic: string, evidence: RecordDeletionEvidence): readonly Effect[] {
  const { ranges } = evidence
  const erasures = ranges.map((one) => ({ ...one, topic, erased: offsetsBetween(one.start, one.wanted, one.gaps) }))
  const counts = erasures.map(({ erased }) => erased).filter(Boolean)
  if (counts.length === 0) return []
  const count = counts.reduce((sum, one) => sum + one)
  const total = ranges.reduce((sum, { start, end, gaps }) => sum + offsetsBetween(start, end, gaps), 0)
  const text = `Erases ${count} of ${counted(total, 'record')} in ${counted(counts.length, 'partition')}. The trash does not keep them.`
  return [
    { kind: 'erases', text, count },
    ...unreadEffects(evidence, erasures, false),
    ...readerEffects(evidence, topic),
  ]
}

export function parsedPosition(text: string, nowMs: number): Position {
  const position = positionIn(text, nowMs)
  if (position !== null) return position
  const forms = 'start, end, an offset (42), -10 for the last ten records, or a time (@2026-12-31T12:00Z, @-2h)'
  throw new BrokerError(ErrorCode.INVALID_REQUEST, `Invalid position '${text}': use ${forms}`)
}
