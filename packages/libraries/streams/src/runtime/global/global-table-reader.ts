/** Applies all partitions of a topic to the store of one global table. */
import { abortable } from '@kavka/client-api/connection'
import { GlobalTableSerdes } from '../../operators/global-table.ts'
import type { GlobalTableDeclaration } from '../../operators/global-table.ts'
import { bytesOf } from '../../state/binary-string.ts'
import { KeyValueView } from '../../state/key-value-store.ts'
import type { RestoredRecord } from '../../state/task-state.ts'
import type { InputRecord } from '../../task/task-ports.ts'
import { StreamsError, TopologyError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import type { PartitionLag } from '../base/metrics.ts'
import { asError } from '../base/recoverable.ts'
import { PartitionReader } from '../tasks/partition-reader.ts'
import type { Cursor } from '../tasks/partition-reader.ts'
import { reasonToDiscard } from '../tasks/stale-store.ts'

/** Bounds the memory of a write batch, and the time for which it blocks the event loop. */
const BATCH_RECORDS_MAX = 1_000

export class GlobalTableReader {
  readonly partitions: PartitionReader
  readonly #environment: Environment
  readonly #table: GlobalTableDeclaration
  readonly #serdes: GlobalTableSerdes
  readonly #signal: AbortSignal
  readonly #lookups: Lookups
  /** The index is the partition. */
  readonly #cursors: Cursor[] = []
  #topicId = ''

  constructor(environment: Environment, table: GlobalTableDeclaration, signal: AbortSignal) {
    this.partitions = new PartitionReader(environment)
    this.#environment = environment
    this.#table = table
    this.#serdes = new GlobalTableSerdes(environment.settings.applicationId, table)
    this.#signal = signal
    this.#lookups = new Lookups(environment, signal)
  }

  /** Whether the store has the records that the topic had at the start. */
  get isLoaded(): boolean {
    return this.#cursors.every(({ offset, endOffset }) => offset >= endOffset)
  }

  get lags(): PartitionLag[] {
    return this.#cursors.map((one) => ({ topic: one.topic, partition: one.partition, lag: this.partitions.lagOf(one) }))
  }

  /** Continues from the local store, or empties it if it does not match the topic. */
  async open(): Promise<void> {
    const { globalState, logger } = this.#environment
    const { topic, spec, value } = this.#table
    if ((await this.#lookups.absent([topic])).length > 0)
      throw new TopologyError(`Topic ${topic} of global table ${spec.name} is missing. Create it before the start`)
    this.#topicId = (await this.#lookups.topics([topic]))[0]!.topicId
    const cursors = await this.#newCursors()
    const reason = await this.#reasonToDiscard(cursors)
    if (reason !== null) {
      logger.warn(`Discarding the local store of global table ${spec.name}, because ${reason}`)
      await globalState.wipe(spec.name)
    }
    logger.info(`Loading global table ${spec.name} from topic ${topic}`)
    if (value.prepareFor !== undefined)
      for await (const row of globalState.store(spec.name, KeyValueView).all())
        await this.#prepare('value', bytesOf(row.value))
    const kept = globalState.checkpoint(spec.name)?.partitionOffsets
    for (const cursor of cursors) this.#add({ ...cursor, offset: kept?.[cursor.partition] ?? cursor.offset })
  }

  async addNewPartitions(): Promise<void> {
    for (const cursor of await this.#newCursors()) this.#add(cursor)
  }

  /** Applies one batch of each partition. Returns whether any partition has advanced. */
  async apply(): Promise<boolean> {
    const { globalState, counters, scheduler } = this.#environment
    const { name } = this.#table.spec
    let hasMoved = false
    for (const cursor of this.#cursors) {
      this.#signal.throwIfAborted()
      // Joins must not read a half-loaded table, so only a restart can load it again.
      if (this.partitions.isOutOfRange(cursor) || !this.partitions.isOfTopic(cursor, this.#topicId)) {
        throw new StreamsError(
          `Global table ${name} cannot continue at offset ${cursor.offset} of ${cursor.topic}-${cursor.partition}: ` +
            'records were deleted, or the topic was recreated. Restart the instance to load the table again',
        )
      }
      const records = this.partitions.take(cursor, BATCH_RECORDS_MAX)
      if (records === null) continue
      globalState.restore(name, await this.#rowsOf(records))
      const partitionOffsets = this.#cursors.map(({ offset }) => offset)
      const checkpoint = { offset: 0, partitionOffsets, topicId: this.#topicId, reachedMs: scheduler.wallMs() }
      await globalState.commit(new Map([[name, checkpoint]]))
      counters.restored += records.length
      hasMoved = true
    }
    return hasMoved
  }

  #add(cursor: Cursor): void {
    this.#cursors.push(cursor)
    this.partitions.add(cursor)
  }

  async #newCursors(): Promise<Cursor[]> {
    const { topic } = this.#table
    const { length } = await this.#lookups.partitions([topic])
    const cursors: Cursor[] = []
    for (let partition = this.#cursors.length; partition < length; partition++) {
      const offset = await this.#lookups.start({ topic, partition })
      const endOffset = await this.#lookups.end({ topic, partition }, 'read_uncommitted')
      cursors.push({ topic, partition, offset, endOffset })
    }
    return cursors
  }

  async #reasonToDiscard(cursors: readonly Cursor[]): Promise<string | null> {
    const checkpoint = this.#environment.globalState.checkpoint(this.#table.spec.name)
    if (checkpoint === undefined) return null
    for (const cursor of cursors) {
      const offset = checkpoint.partitionOffsets?.[cursor.partition] ?? cursor.offset
      const log = { ...cursor, topicId: this.#topicId, logStartOffset: cursor.offset, hasMarker: false }
      const reason = await reasonToDiscard(this.#environment, this.#lookups, { ...checkpoint, offset }, log)
      if (reason !== null) return reason
    }
    return null
  }

  /** No lookup can produce an undecodable key, so skipping it changes no result. */
  async #rowsOf(records: readonly InputRecord[]): Promise<RestoredRecord[]> {
    const { counters, logger } = this.#environment
    const rows: RestoredRecord[] = []
    const problems: string[] = []
    for (const { topic, partition, offset, key, value, timestamp } of records) {
      if (this.#table.key.prepareFor !== undefined && key !== null) await this.#prepare('key', key)
      if (this.#table.value.prepareFor !== undefined && value !== null) await this.#prepare('value', value)
      try {
        const storedKey = this.#serdes.storedKey(key)
        if (storedKey !== null) rows.push({ key: storedKey, value, timestamp })
      } catch (error) {
        problems.push(`offset ${offset} of ${topic}-${partition}: ${asError(error).message}`)
      }
    }
    counters.dropped['null-key'] += records.length - rows.length
    if (problems.length > 0) {
      const { name } = this.#table.spec
      logger.warn(`Global table ${name} skipped ${problems.length} undecodable keys. The first is at ${problems[0]}`)
    }
    return rows
  }

  async #prepare(part: 'key' | 'value', bytes: Buffer): Promise<void> {
    for (;;) {
      let loading: Promise<void> | undefined
      try {
        loading = this.#table[part].prepareFor?.(bytes, this.#table.topic, this.#signal)
      } catch {
        // Malformed data fails again when it is deserialized, and is reported then.
      }
      if (loading === undefined) return
      await abortable(loading, this.#signal)
    }
  }
}
