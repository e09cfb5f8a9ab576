/** Sends the records of a dead-letter queue (DLQ) back to their source topics. */
import { redriveGroupOf } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { BrokerError, fetchCommitted, offsetsAt, OffsetTime } from '@kavka/client'
import type { Consumer, ConsumerRecord, KafkaClient, ProducerRecord } from '@kavka/client'
import { BatchSender, RecordRejectedError } from './batch-sender.ts'
import type { SenderDeps, SentUpTo } from './batch-sender.ts'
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
import { readRecordAt } from './read-record-at.ts'
import { RedriveError } from './redrive-error.ts'

export interface RedriveOptions {
  readonly to?: string | undefined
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

const POLL_MS = 1_000
const LATE_WARNING =
  'Skipping late records: their windows are closed, and the other operators would process them twice. ' +
  'To include them, raise the grace period and run kavka streams reset.'
const DUPLICATE_WARNING =
  'Warning: the original records stay in their topics. After kavka streams reset, an application processes both ' +
  'the original and the redriven record.'

interface Clients extends SenderDeps {
  /** Must use `read_committed`, because a streams application writes a record again after an aborted transaction. */
  readonly deadLetters: Consumer
  readonly originals: Consumer
}

/** Commits its progress to a dedicated group, so that no record is sent twice. */
export async function redrive(topic: string, options: RedriveOptions, clients: Clients): Promise<Redriven> {
  const group = redriveGroupOf(topic)
  // Open the sender before fetching offsets, because that fences any earlier redrive.
  const sender = await BatchSender.open(group, clients)
  try {
    return await sendBatches(topic, options, { ...clients, sender, group })
  } finally {
    sender.close()
  }
}

async function sendBatches(
  topic: string,
  { to, num = Infinity, again, skipRejected }: RedriveOptions,
  { deadLetters, originals, sender, group, warn }: Clients & { readonly sender: BatchSender; readonly group: string },
): Promise<Redriven> {
  const { client } = deadLetters
  await client.refresh([topic])
  const view = client.cluster.topic(topic)
  if (view === null) throw new BrokerError(client.cluster.errorOf(topic))
  const partitions = view.partitions.map(({ partition }): TopicPartition => ({ topic, partition }))
  const [starts, ends] = [
    await offsetsAt(client, partitions, OffsetTime.EARLIEST),
    await offsetsAt(client, partitions, OffsetTime.LATEST, { isolationLevel: deadLetters.config.isolationLevel }),
  ]
  const sentBefore = new Map(
    (await fetchCommitted(client, group, partitions)).map(({ partition, offset }) => [partition, offset]),
  )
  deadLetters.assign(partitions)
  partitions.forEach((one, index) => {
    const from = again === true ? -1 : (sentBefore.get(one.partition) ?? -1)
    deadLetters.seek(one, Math.min(ends[index]!, Math.max(starts[index]!, from)))
  })
  const isAtEnd = (): boolean => partitions.every((one, index) => (deadLetters.position(one) ?? -1) >= ends[index]!)
  const redriven: Redriven = { sent: new Map(), skipped: 0, rejected: 0 }
  const run = { sender, sentBefore, redriven, warn, skipsRejected: skipRejected === true }
  // Without a transaction, splitting a rejected batch and resending the halves would duplicate the other records of the
  // batch.
  const batchRecordsMax = run.skipsRejected && !sender.isTransactional ? 1 : Infinity
  const warned = new Set<string>()
  for (let left = num; left > 0 && !isAtEnd();) {
    const records = (await deadLetters.poll(POLL_MS)).slice(0, left)
    const items = await itemsOf(records, to, originals)
    for (const warning of items.map((item) => warningOf(item))) {
      if (warning === null || warned.has(warning)) continue
      warned.add(warning)
      warn(warning)
    }
    while (items.length > 0) await sendItems(items.splice(0, batchRecordsMax), run)
    left -= records.length
  }
  return redriven
}

interface Item {
  readonly deadLetter: ConsumerRecord
  /** Null if there is nothing to send. */
  readonly record: ProducerRecord | null
  /** Why the record is known to be undeliverable. */
  readonly problem: string | null
}

interface Run {
  readonly sender: BatchSender
  readonly sentBefore: ReadonlyMap<number, number>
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
      items.push({ deadLetter, record: null, problem: null })
      continue
    }
    const place = to === undefined ? destinationOf(origin, client) : { topic: to }
    const record = isFromStreams(deadLetter)
      ? { ...place, ...streamsInputOf(deadLetter) }
      : { ...place, key: source.key, value: source.value, headers: withoutOrigin(source.headers) }
    // Producing to a missing topic could auto-create it with different settings.
    const isMissing = to === undefined && client.cluster.topic(origin.topic) === null
    const problem = `source topic ${origin.topic} does not exist or access is denied; use --to TOPIC to choose another destination`
    items.push({ deadLetter, record, problem: isMissing ? problem : null })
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
  await run.sender.send([], offsetsAfter(items, run))
  run.redriven.rejected++
}

/** Returns the reason if the destination rejected a record and nothing was stored; else null. */
async function trySend(items: readonly Item[], run: Run): Promise<string | null> {
  const { sender, redriven } = run
  const records = items.flatMap(({ record }) => record ?? [])
  try {
    await sender.send(records, offsetsAfter(items, run))
  } catch (error) {
    if (!(error instanceof RecordRejectedError)) throw error
    if (sender.isTransactional || items.length === 1) return error.message
    throw new RedriveError(
      `cannot redrive a record: ${error.message}. Use --skip-rejected to continue without such records.`,
    )
  }
  for (const { topic } of records) redriven.sent.set(topic, (redriven.sent.get(topic) ?? 0) + 1)
  redriven.skipped += items.length - records.length
  return null
}

function offsetsAfter(items: readonly Item[], { sentBefore }: Run): SentUpTo[] {
  const last = new Map(items.map(({ deadLetter }) => [deadLetter.partition, deadLetter]))
  // With --again, the committed offset must not move backwards.
  return Array.from(last.values(), ({ topic, partition, offset }) => ({
    topic,
    partition,
    offset: Math.max(offset + 1, sentBefore.get(partition) ?? -1),
  }))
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
