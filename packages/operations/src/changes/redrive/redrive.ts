/** Sends the records of a dead-letter queue (DLQ) back to their source topics. */
import { redriveGroupOf } from '@kavka/protocol'
import type { Consumer, ConsumerRecord, KafkaClient, ProducerRecord } from '@kavka/client'
import { BatchSender, RecordRejectedError } from './batch-sender.ts'
import type { SenderDeps } from './batch-sender.ts'
import {
  isFromStreams,
  isLateRecord,
  isOnlyReference,
  originOf,
  streamsInputOf,
  withoutOrigin,
  withoutPlaceholders,
} from './dead-letter.ts'
import type { DeadLetterOrigin } from './dead-letter.ts'
import { advanced, isSelected, storedForm } from './progress.ts'
import type { Progress } from './progress.ts'
import { readRecordAt } from './read-record-at.ts'
import { RedriveError } from './redrive-error.ts'
import { recordsIn, redriveRanges } from './redrive-ranges.ts'
import type { RangeEnds } from './redrive-ranges.ts'

export interface RedriveOptions {
  readonly to?: string | undefined
  /** Sends only the records of this share group. */
  readonly group?: string | undefined
  readonly until?: RangeEnds | undefined
  readonly num?: number | undefined
  readonly again?: boolean | undefined
  readonly skipRejected?: boolean | undefined
}

export interface Redriven {
  readonly sent: Map<string, number>
  /**
   * The number of records that were skipped because they are not dead-letter records or because their original record
   * has been deleted.
   */
  skipped: number
  /** The number of records that the destination topic rejected. Counted with `--skip-rejected`. */
  rejected: number
}

const LATE_WARNING =
  'Skipping late records: their windows are closed, and the other operators would process them twice. ' +
  'To include them, raise the grace period and run kavka streams reset.'
const DUPLICATE_WARNING =
  'Warning: the original records stay in their topics. After kavka streams reset, an application processes both ' +
  'the original and the redriven record.'

export interface RedriveClients extends SenderDeps {
  /** Must use `read_committed`, because a streams application writes a record again after an aborted transaction. */
  readonly deadLetters: Consumer
  readonly originals: Consumer
}

/** Commits its progress to a dedicated group, so that no record is sent twice. */
export async function redrive(topic: string, options: RedriveOptions, clients: RedriveClients): Promise<Redriven> {
  const group = redriveGroupOf(topic)
  // Open the sender before fetching offsets, because that fences any earlier redrive.
  const sender = await BatchSender.open(group, clients)
  try {
    return await sendBatches(topic, options, { ...clients, sender })
  } finally {
    sender.close()
  }
}

async function sendBatches(
  topic: string,
  { to, group, until, num = Infinity, again, skipRejected }: RedriveOptions,
  { deadLetters, originals, sender, warn }: RedriveClients & { readonly sender: BatchSender },
): Promise<Redriven> {
  const ranges = await redriveRanges(deadLetters.client, topic, { until, requireStable: true })
  const progress = new Map(ranges.map(({ partition, progress: stored }) => [partition, stored]))
  const redriven: Redriven = { sent: new Map(), skipped: 0, rejected: 0 }
  const run = { sender, progress, group, redriven, warn, skipsRejected: skipRejected === true }
  // Without a transaction, splitting a rejected batch and resending the halves would duplicate the other records of the
  // batch.
  const batchRecordsMax = run.skipsRejected && !sender.isTransactional ? 1 : Infinity
  const warned = new Set<string>()
  let left = num
  for await (const polled of recordsIn(deadLetters, ranges, again === true)) {
    const selected = polled
      .filter((one) => isSelected(progress.get(one.partition)!, one, { group, again }))
      .slice(0, left)
    left -= selected.length
    const chosen = await itemsOf(selected, to, originals)
    const byRecord = new Map(selected.map((one, index) => [one, chosen[index]!]))
    const items = (left > 0 ? polled : polled.slice(0, polled.indexOf(selected.at(-1)!) + 1)).map(
      (deadLetter): Item => byRecord.get(deadLetter) ?? { deadLetter, isSelected: false, record: null, problem: null },
    )
    for (const warning of chosen.map((item) => warningOf(item))) {
      if (warning === null || warned.has(warning)) continue
      warned.add(warning)
      warn(warning)
    }
    while (items.length > 0) await sendItems(items.splice(0, batchRecordsMax), run)
    if (left === 0) break
  }
  return redriven
}

interface Item {
  readonly deadLetter: ConsumerRecord
  /** False for a record that is already redriven or belongs to another group. */
  readonly isSelected: boolean
  /** Null if there is nothing to send. */
  readonly record: ProducerRecord | null
  /** Why the record is known to be undeliverable. */
  readonly problem: string | null
}

interface Run {
  readonly sender: BatchSender
  /** By partition. It advances only after a commit. */
  readonly progress: Map<number, Progress>
  readonly group: string | undefined
  readonly redriven: Redriven
  readonly skipsRejected: boolean
  readonly warn: SenderDeps['warn']
}

function warningOf({ deadLetter, record }: Item): string | null {
  if (!isFromStreams(deadLetter)) return null
  if (isLateRecord(deadLetter)) return LATE_WARNING
  return record !== null && record.topic === originOf(deadLetter)?.topic ? DUPLICATE_WARNING : null
}

async function itemsOf(
  records: readonly ConsumerRecord[],
  to: string | undefined,
  originals: Consumer,
): Promise<Item[]> {
  const { client } = originals
  const sources = new Set(records.flatMap((deadLetter) => originOf(deadLetter)?.topic ?? []))
  if (to === undefined && sources.size > 0) await client.refresh([...sources])
  const items: Item[] = []
  for (const deadLetter of records.map(withoutPlaceholders)) {
    const origin = originOf(deadLetter)
    const source = origin !== null && isOnlyReference(deadLetter) ? await readRecordAt(originals, origin) : deadLetter
    if (origin === null || source === null || isLateRecord(deadLetter)) {
      items.push({ deadLetter, isSelected: true, record: null, problem: null })
      continue
    }
    const place = to === undefined ? destinationOf(origin, client) : { topic: to }
    const record = isFromStreams(deadLetter)
      ? { ...place, ...streamsInputOf(deadLetter) }
      : { ...place, key: source.key, value: source.value, headers: withoutOrigin(source.headers) }
    // Producing to a missing topic could auto-create it with different settings.
    const isMissing = to === undefined && client.cluster.topic(origin.topic) === null
    const problem = `source topic ${origin.topic} does not exist or access is denied; use --to TOPIC to choose another destination`
    items.push({ deadLetter, isSelected: true, record, problem: isMissing ? problem : null })
  }
  return items
}

/**
 * If a batch cannot be sent, splits it in half repeatedly to find the record that causes the failure. The records
 * before that record are sent.
 */
async function sendItems(items: readonly Item[], run: Run): Promise<void> {
  const problem = items.find((item) => item.problem !== null)?.problem ?? (await trySend(items, run))
  if (problem === null) return
  if (items.length > 1) {
    await sendItems(items.slice(0, items.length >> 1), run)
    return sendItems(items.slice(items.length >> 1), run)
  }
  const { topic, partition, offset } = items[0]!.deadLetter
  const what = `offset ${offset} of ${topic}-${partition}: ${problem}`
  if (!run.skipsRejected) {
    const before = run.redriven.sent.size === 0 ? '' : ` Already sent: ${sentSummary(run.redriven.sent)}.`
    throw new RedriveError(`cannot redrive ${what}. Use --skip-rejected to continue without such records.${before}`)
  }
  run.warn(`Skipping ${what}`)
  await commit([], items, run)
  run.redriven.rejected++
}

/** Returns the reason if the destination rejected a record and nothing was stored; else null. */
async function trySend(items: readonly Item[], run: Run): Promise<string | null> {
  const { sender, redriven } = run
  const records = items.flatMap(({ record }) => record ?? [])
  try {
    await commit(records, items, run)
  } catch (error) {
    if (!(error instanceof RecordRejectedError)) throw error
    if (sender.isTransactional || items.length === 1) return error.message
    throw new RedriveError(
      `cannot redrive a record: ${error.message}. Use --skip-rejected to continue without such records.`,
    )
  }
  for (const { topic } of records) redriven.sent.set(topic, (redriven.sent.get(topic) ?? 0) + 1)
  redriven.skipped += items.filter((item) => item.isSelected).length - records.length
  return null
}

/** Sends the records together with the progress after `items`. */
async function commit(records: readonly ProducerRecord[], items: readonly Item[], run: Run): Promise<void> {
  const { sender, progress, group } = run
  const next = new Map<number, Progress>()
  for (const { deadLetter, isSelected: isHandled } of items) {
    const { partition } = deadLetter
    next.set(partition, advanced(next.get(partition) ?? progress.get(partition)!, deadLetter, isHandled, group))
  }
  const { topic } = items[0]!.deadLetter
  const upTo = Array.from(next, ([partition, one]) => ({ topic, partition, ...storedForm(one) }))
  const hasMoved = upTo.some(({ partition, offset }) => offset > progress.get(partition)!.offset)
  if (hasMoved || items.some((item) => item.isSelected)) await sender.send(records, upTo)
  for (const [partition, one] of next) progress.set(partition, one)
}

/**
 * Returns the original topic and partition. If the topic was recreated with fewer partitions, the key selects the
 * partition.
 */
function destinationOf(
  { topic, partition }: DeadLetterOrigin,
  { cluster }: KafkaClient,
): Pick<ProducerRecord, 'topic' | 'partition'> {
  const partitionsNow = cluster.topic(topic)?.partitions.length ?? 0
  return partition < partitionsNow ? { topic, partition } : { topic }
}

export function redriveSummary({ sent, skipped, rejected }: Redriven): string {
  const done = sent.size === 0 ? 'No records to redrive.\n' : `Sent ${sentSummary(sent)}.\n`
  const summary = rejected === 0 ? done : `${done}Skipped ${counted(rejected)} that the destination rejected.\n`
  return skipped === 0
    ? summary
    : `${summary}Skipped ${counted(skipped)}: not a dead-letter record, or the original was deleted.\n`
}

function sentSummary(sent: Redriven['sent']): string {
  return Array.from(sent, ([topic, count]) => `${counted(count)} to ${topic}`).join(', ')
}

function counted(count: number): string {
  return `${count} ${count === 1 ? 'record' : 'records'}`
}
