/** Reads committed records from a changing set of partitions, each at an offset that its task chooses. */
import { Consumer } from '@kavka/client'
import type { TakenRecords } from '@kavka/client'
import { StallLog } from '@kavka/client-api/connection'
import { Signal } from '@kavka/kernel'
import type { TopicPartition } from '@kavka/protocol'
import type { Environment } from '../base/environment.ts'
import { UNLIMITED_MS } from '../base/settings.ts'

/** The consumer fetches a partition again when it has fewer records than this, which bounds its buffer. */
const BUFFERED_RECORDS_MAX = 1_000
const FETCH_BYTES_MAX = 8_388_608
/** A fetch returns as soon as there are records, so a long wait only makes an idle application cheaper. */
const FETCH_WAIT_MS = 5_000

export interface Cursor extends TopicPartition {
  /** The offset after the last taken record or marker. */
  offset: number
  /** The end of the partition until a fetch reports a newer one. */
  readonly endOffset: number
}

export class PartitionReader {
  /** Notified when a cursor may have records, or may be out of range. */
  readonly changed = new Signal()
  readonly #consumer: Consumer
  readonly #cursors = new Set<Cursor>()
  #isClosed = false

  constructor({ properties, deps, fail, logger }: Environment) {
    const consumerProperties = {
      ...properties,
      'enable.auto.commit': false,
      'auto.offset.reset': 'none',
      'isolation.level': 'read_committed',
      'max.poll.records': BUFFERED_RECORDS_MAX,
      'fetch.max.bytes': FETCH_BYTES_MAX,
      'fetch.max.wait.ms': FETCH_WAIT_MS,
    }
    this.#consumer = new Consumer(consumerProperties, deps)
    this.#fetch(new StallLog(logger)).catch((error: unknown) => {
      if (!this.#isClosed) fail(error)
    })
  }

  add(cursor: Cursor): void {
    this.#consumer.assign([...this.#cursors.add(cursor)])
    this.#consumer.seek(cursor, cursor.offset)
  }

  remove(cursor: Cursor): void {
    if (this.#cursors.delete(cursor)) this.#consumer.assign([...this.#cursors])
  }

  isOutOfRange(cursor: Cursor): boolean {
    return this.#consumer.position(cursor) === null
  }

  /** False if the records come from another topic of the same name. Either ID may be the outdated one. */
  isOfTopic({ topic }: Cursor, topicId: string): boolean {
    const { cluster } = this.#consumer.client
    if ((cluster.topic(topic)?.topicId ?? topicId) === topicId) return true
    cluster.invalidateLeaders()
    return false
  }

  /** The offsets after the cursor that a consumer can read. */
  lagOf(cursor: Cursor): number {
    return Math.max(0, (this.#consumer.progress(cursor)?.lastStableOffset ?? cursor.endOffset) - cursor.offset)
  }

  /** Returns null if the cursor cannot move. There are no records if it has passed only markers and gaps. */
  take(cursor: Cursor, countMax: number): TakenRecords['records'] | null {
    const taken = this.#consumer.take(cursor, countMax)
    if (taken === null) return null
    cursor.offset = taken.nextOffset
    this.#consumer.wakeup()
    return taken.records
  }

  close(): void {
    this.#isClosed = true
    this.#consumer.abort()
  }

  async #fetch(stalls: StallLog): Promise<void> {
    let checkedMs = -Infinity
    while (!this.#isClosed) {
      // The consumer would fail for a partition that is out of range, but its task decides what happens.
      const lost = [...this.#cursors].filter((cursor) => this.isOutOfRange(cursor))
      for (const cursor of lost) this.remove(cursor)
      await this.#consumer.prefetch(UNLIMITED_MS)
      this.changed.notify()
      const nowMs = this.#consumer.client.scheduler.monotonicMs()
      if (nowMs - checkedMs < FETCH_WAIT_MS) continue
      checkedMs = nowMs
      stalls.update(this.#consumer.obstacles, nowMs)
    }
  }
}
