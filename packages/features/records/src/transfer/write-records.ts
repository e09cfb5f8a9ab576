/** The second pass of a transfer. Each transaction has some records and the progress after them. */
import { partitionOfKey } from '@kavka/client'
import type { Producer, TopicView } from '@kavka/client'
import type { RecordLine } from '../json-lines/index.ts'
import type { TombstoneRouter } from '../scan/index.ts'
import type { RecordTranslator } from './record-translator.ts'
import type { SourcePass } from './source.ts'
import { commitProgress } from './stored-progress.ts'
import { storedBytesOf } from './survey.ts'
import type { ProgressListener } from './survey.ts'
import type { TransferChoices } from './target-checks.ts'

export interface WriteOptions extends TransferChoices {
  readonly topic: TopicView
  readonly groupId: string
  /** Places the tombstones whose partition is chosen by key. */
  readonly router: TombstoneRouter | null
  /** Ends the transfer after the current transaction. */
  readonly signal: AbortSignal
  readonly onProgress: ProgressListener
}

interface Transaction {
  readonly sends: Promise<unknown>[]
  readonly startMs: number
  records: number
  bytes: number
}

/** These bound the memory, and the aborted records that a crash leaves behind. */
const TRANSACTION_BYTES = 16_777_216
const TRANSACTION_RECORDS = 50_000
const TRANSACTION_MS = 1_000

/** `producer` has initialized its transactions. Returns the number of records that were committed. */
export async function writeRecords(
  producer: Producer,
  pass: SourcePass,
  translator: RecordTranslator,
  options: WriteOptions,
): Promise<{ readonly records: number; readonly isFinished: boolean }> {
  const { scheduler } = producer.client
  const begin = (): Transaction => {
    producer.beginTransaction()
    return { sends: [], records: 0, bytes: 0, startMs: scheduler.monotonicMs() }
  }
  const commit = async ({ sends, records }: Transaction): Promise<number> => {
    await producer.flush()
    await Promise.all(sends)
    await commitProgress(producer, options.groupId, options.topic, pass.progress())
    return records
  }
  let [committed, turn] = [0, 0]
  let open: Transaction | null = null
  try {
    translator.rewind()
    for await (const lines of pass.chunks) {
      const chunk = await translator.translate(lines)
      if (chunk.length > 0) {
        open ??= begin()
        const sent = send(
          producer,
          chunk.flatMap((line) => placed(line, options)),
          options,
          turn++,
        )
        // The commit reports a failure.
        sent.catch(() => null)
        open.sends.push(sent)
        open.records += chunk.length
        for (const record of chunk) open.bytes += storedBytesOf(record)
      }
      const isStopped = options.signal.aborted
      if (open !== null && (isStopped || isDue(open, scheduler.monotonicMs()))) {
        committed += await commit(open)
        open = null
      }
      if (isStopped) return { records: committed, isFinished: false }
      options.onProgress(committed + (open?.records ?? 0), pass.fraction())
    }
    open ??= begin()
    return { records: committed + (await commit(open)), isFinished: true }
  } catch (error) {
    // An open transaction would hold back the readers of the target until it times out.
    if (open !== null) await producer.abortTransaction().catch(() => null)
    throw error
  }
}

function isDue({ bytes, records, startMs }: Transaction, nowMs: number): boolean {
  return bytes >= TRANSACTION_BYTES || records >= TRANSACTION_RECORDS || nowMs - startMs >= TRANSACTION_MS
}

/** Returns the line with its partition in the target, if it has one. A tombstone can need several partitions. */
function placed(line: RecordLine, { repartition, router, topic }: WriteOptions): RecordLine | RecordLine[] {
  const { key, value, partition } = line
  if (partition !== undefined && repartition !== true) return line
  if (key !== null && value === null && router !== null)
    return router.partitionsOf(key).map((target) => ({ ...line, partition: target }))
  if (partition === undefined) return line
  return { ...line, partition: key === null ? partition % topic.partitions.length : undefined }
}

/** Records without a key or a partition stay together, and `turn` selects their partition. */
function send(producer: Producer, lines: readonly RecordLine[], options: WriteOptions, turn: number): Promise<unknown> {
  const nowMs = Math.floor(producer.client.scheduler.wallMs())
  const count = options.topic.partitions.length
  const records = lines.map(({ key, value, headers, timestamp = nowMs }) => ({
    key,
    value,
    headers,
    timestamp: options.newTimestamps === true ? nowMs : timestamp,
  }))
  const partitionOf = (index: number): number => {
    const { key, partition } = lines[index]!
    return partition ?? (key === null ? turn % count : partitionOfKey(key, count))
  }
  const { requestTimeoutMs: timeoutMs } = producer.client.config
  const sendOptions = { acks: -1, timeoutMs, compression: producer.config.compressionType }
  return producer.sendAll([{ topic: options.topic.name, records, partitionOf }], sendOptions)
}
