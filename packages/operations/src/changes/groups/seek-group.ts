/** Resets the offsets of an empty group of any type. */
import {
  alterShareGroupOffsets,
  BrokerError,
  ClientError,
  commitOffsets,
  listedOffsetsAt,
  OffsetTime,
  resolvePosition,
} from '@kavka/client'
import type { KafkaClient, Position, ResolvedPosition } from '@kavka/client'
import { comparePartitions, ErrorCode, offsetsBetween, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal, Target } from '../plan.ts'
import { parsedPosition } from '../topics/delete-records.ts'
import { chosenPartitions, existingTopics, READ_TIMEOUT, topicTarget } from '../topics/existing-topics.ts'
import { storedOffsets } from '../../admin/stored-offsets.ts'
import { absentRefusal, groupState, groupTarget, membersRefusal } from './group-state.ts'
import type { GroupState } from './group-state.ts'
import { nextRecordOffset } from './next-record.ts'

/** A forward move of at most this many offsets is checked for passing only transaction markers. */
const MARKERS_MAX = 8

export interface Seek {
  readonly group: string
  readonly to: string
  /** The offsets that `to` resolved to in the plan that was shown. */
  readonly offsets?: readonly (TopicPartition & { readonly offset: number })[] | undefined
  /** Default: the partitions that have a committed offset. */
  readonly topics?: readonly string[] | undefined
  readonly partitions?: readonly number[] | undefined
  /** Leaves the partitions that would move forward at their offsets. */
  readonly rewindOnly?: boolean | undefined
  readonly allowSkip?: boolean | undefined
  readonly allowPastEnd?: boolean | undefined
  /** Rewinds a streams application that has state. */
  readonly force?: boolean | undefined
  /** Without it, a seek creates the group. */
  readonly mustExist?: boolean
}

export interface SeekRange extends Pick<ResolvedPosition, 'topic' | 'partition' | 'start' | 'end' | 'gaps'> {
  /** Can be outside the log. */
  readonly wanted: number
  readonly before: number | null
  readonly metadata: string
  /** The move passes no record, only transaction markers. */
  readonly passesNoRecord?: boolean
}

export interface SeekEvidence extends GroupState {
  readonly targets: readonly Target[]
  readonly kind: Position['kind']
  readonly ranges: readonly SeekRange[]
}

export interface OffsetMove extends TopicPartition {
  readonly before: number | null
  readonly after: number
}

interface Steps {
  readonly isShareGroup: boolean
  readonly moves: readonly (OffsetMove & { readonly metadata: string })[]
}

type Move = SeekRange & { readonly after: number; readonly skipped: number; readonly repeated: number }

export const seekGroupChange: Change<Seek, SeekEvidence, Steps, readonly OffsetMove[]> = {
  async read(client, input) {
    const { group, topics = [] } = input
    const position = parsedPosition(input.to, client.scheduler.wallMs())
    const state = await groupState(client, group)
    if (state.type === 'absent' && input.mustExist === true)
      throw new BrokerError(ErrorCode.GROUP_ID_NOT_FOUND, absentRefusal(group).text)
    if (state.type === 'absent' && topics.length === 0) {
      const text = `${absentRefusal(group).text} To create it, name the topics to reset`
      throw new BrokerError(ErrorCode.GROUP_ID_NOT_FOUND, text)
    }
    const stored = await storedOffsets(client, group, state.type)
    if (topics.length === 0 && stored.length === 0)
      throw new BrokerError(
        ErrorCode.INVALID_REQUEST,
        `Group ${group} has no committed offsets: name the topics to reset`,
      )
    const views = await existingTopics(
      client,
      topics.length > 0 ? topics : [...new Set(stored.map(({ topic }) => topic))],
    )
    const partitions = selected(
      topics.length > 0 ? chosenPartitions(views).toSorted(comparePartitions) : stored,
      input.partitions,
    )
    const resolved = await resolvePosition(partitions, position, (time) =>
      listedOffsetsAt(client, partitions, time, { ...READ_TIMEOUT, withGaps: true }),
    )
    const before = new Map(stored.map((one) => [topicPartitionName(one), one]))
    const pinned = new Map(input.offsets?.map((one) => [topicPartitionName(one), one.offset]))
    const ranges = resolved.map((range): SeekRange => {
      const name = topicPartitionName(range)
      const { offset = null, metadata = '' } = before.get(name) ?? {}
      const wanted = pinned.get(name) ?? (position.kind === 'offset' ? position.value : range.offset)
      return { ...range, wanted, before: offset, metadata }
    })
    return {
      ...state,
      targets: [groupTarget(group, state.type, stored), ...views.map(topicTarget)],
      kind: position.kind,
      ranges: isReplay(position.kind) ? await Promise.all(ranges.map((one) => checkedForMarkers(client, one))) : ranges,
    }
  },

  plan(input, evidence) {
    const moves = evidence.ranges.map((range) => moveOf(range, input.rewindOnly === true))
    // A streams task keeps its times in the metadata. After a rewind, they would make every record late.
    const keepsMetadata = evidence.application !== null && !isRewind(moves)
    return {
      summary: `Reset the offsets of group ${input.group} to ${input.to}`,
      targets: evidence.targets,
      effects: [...effectsOf(input, evidence, moves)],
      unknown: evidence.memberCount === null ? ['The group may have members: you may not describe its topics.'] : [],
      refusals: [...refusalsOf(input, evidence, moves)],
      steps: {
        isShareGroup: evidence.type === 'share',
        moves: moves.map(({ topic, partition, before, after, metadata }) => {
          return { topic, partition, before, after, metadata: keepsMetadata ? metadata : '' }
        }),
      },
      pinned: { offsets: moves.map(({ topic, partition, after }) => ({ topic, partition, offset: after })) },
    }
  },

  async apply(client, { isShareGroup, moves }, { group }) {
    const offsets = moves.map(({ topic, partition, after, metadata }) => ({
      topic,
      partition,
      offset: after,
      metadata,
    }))
    await (isShareGroup ? alterShareGroupOffsets : commitOffsets)(client, group, offsets)
    return moves
  },
}

/** Adds the lag that each partition has at its new offset. */
export async function withLagAfter(client: KafkaClient, moves: readonly OffsetMove[]) {
  const ends = await listedOffsetsAt(client, moves, OffsetTime.LATEST, { ...READ_TIMEOUT, withGaps: true })
  return moves.map(({ topic, partition, before, after }, index) => {
    return { topic, partition, before, after, lagAfter: offsetsBetween(after, ends[index]!.offset, ends[index]!.gaps) }
  })
}

function selected(partitions: readonly TopicPartition[], numbers: readonly number[] = []): readonly TopicPartition[] {
  const absent = numbers.find((number) => !partitions.some(({ partition }) => partition === number))
  if (absent !== undefined)
    throw new BrokerError(ErrorCode.INVALID_REQUEST, `Found no partition ${absent} to reset: name a topic that has it`)
  return numbers.length === 0 ? partitions : partitions.filter(({ partition }) => numbers.includes(partition))
}

/** A time or `-N` asks for records again. `end` and an offset name their destination. */
function isReplay(kind: Position['kind']): boolean {
  return kind === 'time' || kind === 'last'
}

function isRewind(moves: readonly Move[]): boolean {
  return moves.some(({ before, after }) => after < (before ?? 0))
}

/** A consumer that has read every record often commits the offset of the last transaction's marker. */
async function checkedForMarkers(client: KafkaClient, range: SeekRange): Promise<SeekRange> {
  const { before, wanted } = range
  if (before === null || wanted <= before || wanted - before > MARKERS_MAX) return range
  try {
    const next = await nextRecordOffset(client, range, before, 'read_uncommitted')
    return { ...range, passesNoRecord: next === null || next >= wanted }
  } catch (error) {
    if (error instanceof ClientError) return range
    throw error
  }
}

function moveOf(range: SeekRange, isRewindOnly: boolean): Move {
  const { start, end, gaps, wanted, before, passesNoRecord } = range
  const after = Math.max(start, Math.min(wanted, end, isRewindOnly ? (before ?? end) : end))
  if (before === null) return { ...range, after, skipped: 0, repeated: 0 }
  const skipped = passesNoRecord === true ? 0 : offsetsBetween(Math.max(before, start), after, gaps)
  return { ...range, after, skipped, repeated: offsetsBetween(after, Math.min(before, end), gaps) }
}

function* refusalsOf(input: Seek, evidence: SeekEvidence, moves: readonly Move[]): Iterable<Refusal> {
  const { group, to } = input
  if (evidence.memberCount) yield membersRefusal(group, evidence.memberCount)
  if (evidence.application?.changelogTopics.length && isRewind(moves) && input.force !== true)
    yield { code: 'INVALID_REQUEST', text: rewindText(group), allowedBy: 'force' }
  const short = moves.find(({ wanted, end }) => wanted > end)
  if (short !== undefined && input.allowPastEnd !== true && input.rewindOnly !== true) {
    const text = `Offset ${short.wanted} is past the end of ${topicPartitionName(short)}, which is ${short.end}, so the group would move to the end.`
    yield { code: 'OFFSET_OUT_OF_RANGE', text, allowedBy: 'allowPastEnd' }
  }
  const skipped = totalOf(moves, 'skipped')
  if (skipped.count > 0 && isReplay(evidence.kind) && input.allowSkip !== true) {
    const text = `Group ${group} has not reached ${to} in ${skipped.where}. A rewind-only reset (--rewind-only) keeps the offsets of such partitions. Otherwise, the replay would skip ${counted(skipped.count, 'unread record')}.`
    yield { code: 'INVALID_REQUEST', text, allowedBy: 'allowSkip' }
  }
}

function* effectsOf({ group, force }: Seek, { application }: SeekEvidence, moves: readonly Move[]): Iterable<Effect> {
  const [skipped, repeated] = [totalOf(moves, 'skipped'), totalOf(moves, 'repeated')]
  if (skipped.count > 0) {
    const text = `Skips ${counted(skipped.count, 'unread record')} in ${skipped.where}.`
    yield { kind: 'skips', text, count: skipped.count }
  }
  if (repeated.count > 0) {
    const text = `Delivers ${counted(repeated.count, 'record')} again in ${repeated.where}.`
    yield { kind: 'repeats', text, count: repeated.count }
  }
  const others = moves.filter((one) => one.after !== one.before && one.skipped + one.repeated === 0)
  if (others.length > 0) {
    const passed = others.reduce(
      (sum, { before, start, after, gaps }) => sum + (before === null ? offsetsBetween(start, after, gaps) : 0),
      0,
    )
    const tail = passed === 0 ? '' : ` The group starts after ${counted(passed, 'earlier record')}.`
    const text = `Sets the offset of ${counted(others.length, 'partition')}.${tail}`
    yield passed === 0 ? { kind: 'changes', text } : { kind: 'skips', text, count: passed }
  }
  if (!application?.changelogTopics.length) return
  if (isRewind(moves) && force === true) yield { kind: 'affects', text: rewindText(group) }
  if (skipped.count > 0) {
    const text = `Group ${group} is a streams application with state, so its results will lack the skipped records. To skip one bad record, use "kavka streams skip ${group}".`
    yield { kind: 'affects', text }
  }
}

function rewindText(group: string): string {
  return `Group ${group} is a streams application with state, so a rewind counts records twice. To recompute its results, run "kavka streams reset ${group}".`
}

function totalOf(moves: readonly Move[], field: 'skipped' | 'repeated'): { count: number; where: string } {
  const some = moves.filter((move) => move[field] > 0)
  return { count: some.reduce((sum, move) => sum + move[field], 0), where: enumerated(some.map(topicPartitionName)) }
}
