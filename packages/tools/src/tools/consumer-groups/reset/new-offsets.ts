/** Computes the target offsets of `--reset-offsets` for the chosen scenario. */
import { BrokerError, fetchCommitted, listOffsets, OffsetTime } from '@kavka/client'
import { parseIsoDuration, readTextFile } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { log } from '../../../log-line.ts'
import type { OptionSpec } from '../../../options/option-table.ts'
import type { ParsedOptions } from '../../../options/parse-options.ts'
import type { Context } from '../context.ts'
import { IllegalArgument } from '../illegal-argument.ts'
import { knownPartitionsIn } from '../topic-arguments.ts'
import { parseDateTime } from './date-time.ts'
import { parsePlan } from './reset-plan.ts'
import type { resetScenarios } from './scenarios.ts'

export interface NewOffset extends TopicPartition {
  readonly offset: number
}

export async function newOffsetsOf(context: Context, group: string): Promise<readonly NewOffset[]> {
  return offsetsByScenario(context, group, await partitionsToReset(context, group))
}

/** The context needed to request offsets from partition leaders. */
type OffsetLookupContext = Pick<Context, 'client' | 'terminal' | 'timeoutMs'>

type Scenario = keyof typeof resetScenarios

/** The context of a tool that has these reset scenarios. */
interface ResetContext<Names extends Scenario = Scenario> extends OffsetLookupContext {
  readonly options: ParsedOptions<Pick<typeof resetScenarios, Names> & { readonly group: OptionSpec<string> }>
}

/** Handles the scenarios that are the same for every group type. Returns null for the others. */
export async function offsetsByCommonScenario(
  context: ResetContext<Exclude<Scenario, 'shift-by' | 'by-duration' | 'to-current'>>,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewOffset[] | null> {
  const { options } = context
  await checkPartitions(context, partitions)
  const offset = options.value('to-offset')
  if (offset !== undefined)
    return withinRange(
      context,
      partitions.map((one) => ({ ...one, offset })),
    )
  if (options.has('to-earliest')) return offsetsAt(context, partitions, OffsetTime.EARLIEST)
  if (options.has('to-latest')) return offsetsAt(context, partitions, OffsetTime.LATEST)
  const dateTime = options.value('to-datetime')
  if (dateTime !== undefined) return offsetsSince(context, partitions, parseDateTime(dateTime))
  const file = options.value('from-file')
  return file === undefined ? null : offsetsInFile(context, group, file, options.values('group').length === 1)
}

/** Handles every scenario of a group with committed offsets. */
export async function offsetsByScenario(
  context: ResetContext,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewOffset[]> {
  const { options } = context
  const common = await offsetsByCommonScenario(context, group, partitions)
  if (common !== null) return common
  const shift = options.value('shift-by')
  if (shift !== undefined) return withinRange(context, await shifted(context, group, partitions, shift))
  const duration = options.value('by-duration')
  if (duration !== undefined)
    return offsetsSince(context, partitions, context.client.scheduler.wallMs() - spanOf(duration))
  if (options.has('to-current')) return currentOffsets(context, group, partitions)
  return options.refuse(
    "Option '[reset-offsets]' requires one of the following scenarios: [[to-offset], [shift-by], [to-datetime], [by-duration], [to-earliest], " +
      '[to-latest], [from-file], [to-current]]',
  )
}

async function partitionsToReset(
  { client, options, timeoutMs }: Context,
  group: string,
): Promise<readonly TopicPartition[]> {
  if (options.has('all-topics')) return fetchCommitted(client, group, null, { timeoutMs })
  if (options.has('topic')) return knownPartitionsIn(client, options.values('topic'), timeoutMs)
  if (!options.has('from-file')) options.refuse('One of the reset scopes should be defined: --all-topics, --topic.')
  return []
}

async function checkPartitions(
  { client, timeoutMs }: OffsetLookupContext,
  partitions: readonly TopicPartition[],
): Promise<void> {
  if (partitions.length === 0) return
  await client.refresh([...new Set(partitions.map(({ topic }) => topic))], { timeoutMs })
  const missing = partitions.filter((one) => client.cluster.partition(one) === null)
  const denied = missing.find(({ topic }) => client.cluster.errorOf(topic) === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  if (denied !== undefined)
    throw new BrokerError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, `Not authorized to access topics: [${denied.topic}]`)
  if (missing.length > 0)
    throw new BrokerError(
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      `The partitions "${missing.map(topicPartitionName).join(',')}" do not exist`,
    )
  const offline = partitions.filter((one) => client.cluster.partition(one)!.leaderId < 0)
  if (offline.length > 0)
    throw new BrokerError(
      ErrorCode.LEADER_NOT_AVAILABLE,
      `The partitions "${offline.map(topicPartitionName).join(',')}" have no leader`,
    )
}

export async function offsetsAt(
  { client, timeoutMs }: OffsetLookupContext,
  partitions: readonly TopicPartition[],
  time: number,
): Promise<readonly NewOffset[]> {
  const answers = await listOffsets(
    client,
    partitions.map(({ topic, partition }) => ({ topic, partition, time })),
    { timeoutMs },
  )
  return answers.map(({ item: { topic, partition }, value, error }) => {
    if (error !== null) throw error
    return { topic, partition, offset: value!.offset }
  })
}

/** A partition without a record at or after the time is reset to its end. */
async function offsetsSince(
  context: OffsetLookupContext,
  partitions: readonly TopicPartition[],
  timeMs: number,
): Promise<readonly NewOffset[]> {
  const found = await offsetsAt(context, partitions, Math.max(0, timeMs))
  const beyond = found.filter(({ offset }) => offset < 0)
  for (const { topic, partition } of beyond) {
    context.terminal.out(
      `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.\n`,
    )
  }
  return [...found.filter(({ offset }) => offset >= 0), ...(await offsetsAt(context, beyond, OffsetTime.LATEST))]
}

async function shifted(
  context: ResetContext,
  group: string,
  partitions: readonly TopicPartition[],
  shift: number,
): Promise<readonly NewOffset[]> {
  const committed = await committedByName(context, group)
  return partitions.map((one) => {
    const current = committed.get(topicPartitionName(one))
    if (current === undefined)
      throw new IllegalArgument(
        `Cannot shift offset for partition ${topicPartitionName(one)} since there is no current committed offset`,
      )
    return { ...one, offset: current + shift }
  })
}

async function currentOffsets(
  context: ResetContext,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewOffset[]> {
  const committed = await committedByName(context, group)
  const known = partitions
    .filter((one) => committed.has(topicPartitionName(one)))
    .map((one) => ({ ...one, offset: committed.get(topicPartitionName(one))! }))
  return [
    ...known,
    ...(await offsetsAt(
      context,
      partitions.filter((one) => !committed.has(topicPartitionName(one))),
      OffsetTime.LATEST,
    )),
  ]
}

async function committedByName(
  { client, timeoutMs }: ResetContext,
  group: string,
): Promise<ReadonlyMap<string, number>> {
  return new Map(
    (await fetchCommitted(client, group, null, { timeoutMs })).map((one) => [topicPartitionName(one), one.offset]),
  )
}

/** The file's group column is optional if the command names only one group. */
async function offsetsInFile(
  context: OffsetLookupContext,
  group: string,
  file: string,
  isOnlyGroup: boolean,
): Promise<readonly NewOffset[]> {
  const plan = parsePlan(readTextFile(file), isOnlyGroup ? group : null).filter((one) => one.group === group)
  if (plan.length === 0) context.terminal.out(`\nError: No reset plan for group ${group} found\n`)
  return withinRange(context, plan)
}

/** Clamps each offset to the partition's range. */
async function withinRange(context: OffsetLookupContext, wanted: readonly NewOffset[]): Promise<readonly NewOffset[]> {
  const [starts, ends] = [
    await offsetsAt(context, wanted, OffsetTime.EARLIEST),
    await offsetsAt(context, wanted, OffsetTime.LATEST),
  ]
  return wanted.map(({ topic, partition, offset }, index) => {
    const possible = Math.min(Math.max(offset, starts[index]!.offset), ends[index]!.offset)
    if (possible !== offset) {
      const side = possible < offset ? 'higher than latest' : 'lower than earliest'
      log(
        context.terminal,
        'WARN',
        `New offset (${offset}) is ${side} offset for topic partition ${topic}-${partition}. Value will be set to ${possible}`,
      )
    }
    return { topic, partition, offset: possible }
  })
}

function spanOf(duration: string): number {
  const spanMs = parseIsoDuration(duration)
  if (spanMs === null) throw new Error('Text cannot be parsed to a Duration')
  return spanMs
}
