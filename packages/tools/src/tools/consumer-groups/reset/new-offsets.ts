/** Computes the target offsets of `--reset-offsets` for the chosen scenario, and prints them. */
import { BrokerError, OffsetTime } from '@kavka/client'
import { parseIsoDuration, readTextFile } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { committedOffsetsOf, offsetsOfLeaders } from '../../../groups/group-offsets.ts'
import { printTable } from '../../../groups/group-tables.ts'
import { IllegalArgument, printError } from '../../../groups/group-tool.ts'
import type { GroupContext } from '../../../groups/group-tool.ts'
import { log } from '../../../log-line.ts'
import type { OptionSpec } from '../../../options/option-table.ts'
import type { ParsedOptions } from '../../../options/parse-options.ts'
import { FITTED } from '../../../text/columns.ts'
import type { Column } from '../../../text/columns.ts'
import { parseDateTime } from './date-time.ts'
import { csvOf, parsePlan } from './reset-plan.ts'
import type { GroupOffset } from './reset-plan.ts'
import type { resetScenarios } from './scenarios.ts'

export interface NewOffset extends TopicPartition {
  readonly offset: number
}

/** The context needed to request offsets from partition leaders. */
type OffsetLookupContext = Pick<GroupContext, 'client' | 'terminal' | 'timeoutMs'>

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
  const withOffset = (one: TopicPartition) => ({ ...one, offset: offset! })
  if (offset !== undefined) return withinRange(context, partitions.map(withOffset))
  if (options.has('to-earliest')) return offsetsOfLeaders(context, partitions, OffsetTime.EARLIEST)
  if (options.has('to-latest')) return offsetsOfLeaders(context, partitions, OffsetTime.LATEST)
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

/** A partition without a record at or after the time is reset to its end. */
async function offsetsSince(
  context: OffsetLookupContext,
  partitions: readonly TopicPartition[],
  timeMs: number,
): Promise<readonly NewOffset[]> {
  const found = await offsetsOfLeaders(context, partitions, Math.max(0, timeMs))
  const beyond = found.filter(({ offset }) => offset < 0)
  for (const { topic, partition } of beyond) {
    context.terminal.out(
      `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.\n`,
    )
  }
  return [...found.filter(({ offset }) => offset >= 0), ...(await offsetsOfLeaders(context, beyond, OffsetTime.LATEST))]
}

async function shifted(
  context: ResetContext,
  group: string,
  partitions: readonly TopicPartition[],
  shift: number,
): Promise<readonly NewOffset[]> {
  const committed = await committedOffsetsOf(context, group)
  return partitions.map((one) => {
    const current = committed.get(topicPartitionName(one))
    if (current === undefined)
      throw new IllegalArgument(
        `Cannot shift offset for partition ${topicPartitionName(one)} since there is no current committed offset`,
      )
    return { ...one, offset: current.offset + shift }
  })
}

async function currentOffsets(
  context: ResetContext,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewOffset[]> {
  const committed = await committedOffsetsOf(context, group)
  const known = partitions
    .filter((one) => committed.has(topicPartitionName(one)))
    .map((one) => ({ ...one, offset: committed.get(topicPartitionName(one))!.offset }))
  const others = partitions.filter((one) => !committed.has(topicPartitionName(one)))
  return [...known, ...(await offsetsOfLeaders(context, others, OffsetTime.LATEST))]
}

/** The file's group column is optional if the command names only one group. */
async function offsetsInFile(
  context: OffsetLookupContext,
  group: string,
  file: string,
  isOnlyGroup: boolean,
): Promise<readonly NewOffset[]> {
  const plan = parsePlan(readTextFile(file), isOnlyGroup ? group : null).filter((one) => one.group === group)
  if (plan.length === 0) printError(context.terminal, `No reset plan for group ${group} found`)
  return withinRange(context, plan)
}

/** Clamps each offset to the partition's range. */
async function withinRange(context: OffsetLookupContext, wanted: readonly NewOffset[]): Promise<readonly NewOffset[]> {
  const [starts, ends] = [
    await offsetsOfLeaders(context, wanted, OffsetTime.EARLIEST),
    await offsetsOfLeaders(context, wanted, OffsetTime.LATEST),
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

/** Prints CSV for `--export`, and otherwise a table. The tool for streams groups has other widths. */
export function printNewOffsets(
  { options, terminal }: GroupContext,
  rows: readonly GroupOffset[],
  [nameWidth, offsetWidth]: readonly [Column<GroupOffset>[1], number] = [FITTED, 0],
): void {
  if (options.has('export')) return terminal.out(`${csvOf(rows, options.values('group').length === 1)}\n`)
  printTable(terminal, rows, [
    ['GROUP', nameWidth, ({ group }) => group],
    ['TOPIC', nameWidth, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['NEW-OFFSET', offsetWidth, ({ offset }) => offset],
  ])
}
