/** Deletes the state of a stopped streams application, and resets its input offsets. */
import {
  BrokerError,
  ClientError,
  commitOffsets,
  deleteGroup,
  deleteTopics,
  listedOffsetsAt,
  resolvePosition,
  throwFirstError,
} from '@kavka/client'
import type { ResolvedPosition } from '@kavka/client'
import { ErrorCode, offsetsBetween, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal, Target } from '../plan.ts'
import { parsedPosition } from '../topics/delete-records.ts'
import { chosenPartitions, existingTopics, READ_TIMEOUT, topicTarget } from '../topics/existing-topics.ts'
import { storedOffsets } from '../../admin/stored-offsets.ts'
import { groupTarget, stoppedApplication } from './group-state.ts'

type PartitionOffset = TopicPartition & { readonly offset: number }

/**
 * The offsets form an ordinary group until the application starts. If they expired, it would process all input again.
 */
const UNTIL_NEXT_START = { retentionMs: 100 * 365 * 86_400_000 }

export interface ApplicationReset {
  readonly application: string
  readonly to: string
  /** The offsets that `to` resolved to in the plan that was shown. */
  readonly offsets?: readonly PartitionOffset[]
  readonly allowSkip?: boolean | undefined
}

export interface ResetEvidence {
  readonly targets: readonly Target[]
  readonly internalTopics: readonly string[]
  /** `to` is a time or `-N`. */
  readonly isReplay: boolean
  /** `wanted` can be outside the log. */
  readonly ranges: readonly (Omit<ResolvedPosition, 'offset' | 'remaining'> & {
    readonly wanted: number
    readonly before: number | null
  })[]
}

export interface ResetSteps {
  readonly internalTopics: readonly string[]
  readonly offsets: readonly PartitionOffset[]
}

export const resetApplicationChange: Change<ApplicationReset, ResetEvidence, ResetSteps, ResetSteps> = {
  async read(client, { application: id, to, offsets }) {
    const position = parsedPosition(to, client.scheduler.wallMs())
    // This waits for the open transaction of a crashed instance, so the members are checked afterwards.
    const stored = await storedOffsets(client, id, 'streams')
    const { inputTopics, repartitionTopics, changelogTopics } = await stoppedApplication(client, id)
    const views = await existingTopics(client, inputTopics)
    const partitions = chosenPartitions(views)
    const resolved = await resolvePosition(partitions, position, (time) =>
      listedOffsetsAt(client, partitions, time, { ...READ_TIMEOUT, withGaps: true }),
    )
    const [before, pinned] = [stored, offsets ?? []].map(
      (all) => new Map(all.map((one) => [topicPartitionName(one), one.offset])),
    )
    return {
      targets: [groupTarget(id, 'streams', stored), ...views.map(topicTarget)],
      // Java can use an input topic as the changelog of its table.
      internalTopics: [...new Set([...repartitionTopics, ...changelogTopics]).difference(new Set(inputTopics))],
      isReplay: position.kind === 'time' || position.kind === 'last',
      ranges: resolved.map((range) => ({
        ...range,
        wanted: pinned!.get(topicPartitionName(range)) ?? (position.kind === 'offset' ? position.value : range.offset),
        before: before!.get(topicPartitionName(range)) ?? null,
      })),
    }
  },

  plan(input, evidence) {
    const offsets = evidence.ranges.map((range) => ({
      topic: range.topic,
      partition: range.partition,
      offset: offsetOf(range),
    }))
    return {
      summary: `Reset streams application ${input.application} to ${input.to}`,
      targets: evidence.targets,
      effects: [...effectsOf(evidence)],
      unknown: [],
      refusals: [...refusalsOf(input, evidence)],
      steps: { internalTopics: evidence.internalTopics, offsets },
      pinned: { offsets },
    }
  },

  /** The group is deleted after the topics, because an interrupted reset needs its topology to run again. */
  async apply(client, steps, { application: id }) {
    try {
      const results = steps.internalTopics.length === 0 ? [] : await deleteTopics(client, steps.internalTopics)
      throwFirstError(results.filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
      await deleteGroup(client, id)
    } catch (error) {
      throw withAdvice(error, 'The reset is incomplete. Run it again before you start the application')
    }
    await commitOffsets(client, id, steps.offsets, undefined, UNTIL_NEXT_START).catch((error: unknown) => {
      throw withAdvice(error, 'The state is deleted, but the input offsets are not set. Set them with kavka group seek')
    })
    return steps
  },
}

function offsetOf({ start, end, wanted }: ResetEvidence['ranges'][number]): number {
  return Math.max(start, Math.min(wanted, end))
}

function skippedOf({ ranges }: ResetEvidence): number {
  return ranges.reduce(
    (sum, one) => sum + offsetsBetween(Math.max(one.before ?? 0, one.start), offsetOf(one), one.gaps),
    0,
  )
}

function* refusalsOf({ application, to, allowSkip }: ApplicationReset, evidence: ResetEvidence): Iterable<Refusal> {
  // A member can declare any topic as internal.
  const foreign = evidence.internalTopics.find(
    (topic) => !topic.startsWith(`${application}-`) || !/-(?:changelog|repartition|topic)$/.test(topic),
  )
  if (foreign !== undefined)
    yield { code: 'INVALID_REQUEST', text: `Topic ${foreign} is not named like an internal topic of ${application}.` }
  const short = evidence.ranges.find(({ wanted, end }) => wanted > end)
  if (short !== undefined) {
    const text = `Offset ${short.wanted} is past the end of ${topicPartitionName(short)}, which is ${short.end}. To skip all input, use the position end.`
    yield { code: 'OFFSET_OUT_OF_RANGE', text }
  }
  const skipped = skippedOf(evidence)
  if (skipped > 0 && evidence.isReplay && allowSkip !== true) {
    const text = `Application ${application} has not reached ${to}, so the reset would skip ${counted(skipped, 'unread record')}.`
    yield { code: 'INVALID_REQUEST', text, allowedBy: 'allowSkip' }
  }
}

function* effectsOf(evidence: ResetEvidence): Iterable<Effect> {
  const { internalTopics, ranges } = evidence
  const topics = internalTopics.length === 0 ? '' : `, and its state in ${enumerated(internalTopics)}`
  yield { kind: 'deletes', text: `Deletes the application's group${topics}.`, count: internalTopics.length }
  const input = ranges.reduce((sum, one) => sum + offsetsBetween(offsetOf(one), one.end, one.gaps), 0)
  const skipped = skippedOf(evidence)
  if (skipped > 0) yield { kind: 'skips', text: `Skips ${counted(skipped, 'unread record')}.`, count: skipped }
  if (input > 0) {
    yield {
      kind: 'repeats',
      text: `Processes ${counted(input, 'input record')}, and writes the results again.`,
      count: input,
    }
    const text =
      'If kavka streams redrive has sent records to the input, the application processes both the original and the redriven record.'
    yield { kind: 'affects', text }
  }
  const shortened = [...new Set(ranges.filter((range) => offsetOf(range) > 0).map(({ topic }) => topic))]
  if (shortened.length > 0)
    yield {
      kind: 'affects',
      text: `Reading of ${enumerated(shortened)} starts after offset 0, so the new results lack earlier records.`,
    }
}

function withAdvice(error: unknown, advice: string): unknown {
  if (!(error instanceof ClientError)) return error
  const message = `${error.message.replace(/\.$/, '')}. ${advice}`
  return error instanceof BrokerError ? new BrokerError(error.code, message) : new ClientError(message)
}
