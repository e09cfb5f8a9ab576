/**
 * A randomized test that compacts a log during appends and injects kills and power failures. After each restart, every
 * key has its latest committed record, all records are unchanged, transactions keep their outcome, and producers can
 * continue.
 */
import { assert, seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import {
  batchesIn,
  buildBatch,
  buildEndTransactionMarker,
  readControlRecord,
  recordsOf,
  verifyBatchCrc,
} from '@kavka/protocol'
import type { CompressionCodec, LeaderEpoch, Offset } from '@kavka/protocol'
import { BatchView } from '../log/batches/batch-view.ts'
import type { DiskLog } from '../log/disk-log.ts'
import type { LogManagerOptions } from '../manager/log-manager-options.ts'
import { dieAfter } from './dying-process.ts'
import { journalForSeed, LogFixture } from './log-fixture.ts'

const KEYS = 12
/** More keys than fit in the small offset map. */
const MANY_KEYS = 40
const START_MS = 1_700_000_400_000
const LIVES = 5
/** The maximum number of in-flight batches per producer. */
const IN_FLIGHT_MAX = 5
const STEPS_MAX = 40
const EPOCH = 0 as LeaderEpoch
const CODECS: readonly CompressionCodec[] = ['none', 'none', 'gzip', 'zstd']

interface Written {
  readonly offset: number
  readonly key: string
  /** Null: a tombstone. */
  readonly value: string | null
  /** 0 if the record is not transactional. */
  readonly transaction: number
}

interface Producer {
  readonly id: number
  epoch: number
  sequence: number
  /** 0 if no transaction is open. */
  transaction: number
  /** The in-flight batches, which the client retries if it gets no response. */
  inFlight: { readonly batch: Buffer; readonly baseOffset: number }[]
}

function newProducer(id: number): Producer {
  return { id, epoch: 0, sequence: 0, transaction: 0, inFlight: [] }
}

type TransactionOutcome = 'open' | 'commit' | 'abort'

function textOf(value: Buffer | null): string | null {
  return value === null ? null : String(value)
}

export class Story {
  readonly random: Random
  readonly fixture: LogFixture
  readonly keepsTombstones: boolean
  readonly keys: number
  /** If true, other replicas sometimes become leader and truncate uncommitted records. */
  readonly hasOtherLeaders: boolean
  written: Written[] = []
  /** The outcome and marker offset of each transaction. */
  outcomes = new Map<number, { readonly fate: TransactionOutcome; readonly markerOffset: number }>()
  producers: Producer[] = [1, 2, 3].map(newProducer)
  /** A producer that writes only before the first restart and retries after the last one. */
  readonly silent: Producer | null
  transactions = 0
  /** No record at or above this offset can have been compacted. */
  cleanableEnd = 0
  durableEnd = 0
  committedEnd = 0
  log!: DiskLog

  constructor(seed: number, manager: Partial<LogManagerOptions> = {}) {
    this.random = seededRandom(seed)
    this.keepsTombstones = seed % 2 === 0
    this.hasOtherLeaders = seed % 7 === 5
    this.keys = seed % 5 === 0 ? MANY_KEYS : KEYS
    this.silent = seed % 13 === 10 ? newProducer(4) : null
    this.fixture = new LogFixture({
      seed,
      config: {
        cleanupPolicy: ['compact'],
        minCleanableDirtyRatio: seed % 3 === 0 ? 0.5 : 0,
        segmentBytes: this.random.below(2) === 0 ? 900 : 2_500,
        indexIntervalBytes: 200,
        fileDeleteDelayMs: 5,
        deleteRetentionMs: this.keepsTombstones ? 1_000_000 : this.random.below(30),
      },
      manager: {
        ...manager,
        journal: journalForSeed(seed),
        // With some seeds, the interval is long, so that a large amount of synced data is above the recovery point.
        recoveryPointCheckpointIntervalMs: seed % 11 === 9 ? 200 : 15,
        tailCacheBytesMax: seed % 2 === 0 ? 0 : 1_000_000,
        readCache: { bytesMax: seed % 3 === 0 ? 0 : 1_000_000, readBytesMin: 1 },
        cleaner: () => ({
          isEnabled: true,
          backoffMs: 1_000_000,
          dedupeBufferBytes: seed % 5 === 0 ? 340 : 10_000,
          dedupeBufferLoadFactor: 0.9,
          ioBufferBytes: 600,
          ioBytesPerSecondMax: Infinity,
        }),
      },
    })
  }

  get hasFailed(): boolean {
    return this.fixture.manager.directories.some(({ state }) => state !== 'online')
  }

  async step(): Promise<void> {
    if (this.hasOtherLeaders && this.random.below(12) === 0) this.followAnother()
    const dice = this.random.below(20)
    if (dice < 9) this.append()
    else if (dice < 12) this.endTransaction()
    else if (dice < 15) this.clean()
    else await this.pause()
    this.note()
  }

  /** Reads are checked in the process that cleaned the log: a restart would empty every cache. */
  async pause(): Promise<void> {
    await this.fixture.scheduler.advance(this.random.below(20))
    const { fs } = this.fixture
    if (this.hasFailed) return
    const names = fs.list(this.log.directory).toSorted()
    if (names.some((name) => name.endsWith('.swap'))) return
    const read = Buffer.concat((await this.readAll()).map(({ bytes }) => bytes))
    const stored = Buffer.concat(
      names.filter((name) => name.endsWith('.log')).map((name) => fs.peek(`${this.log.directory}/${name}`)),
    )
    assert(read.equals(stored), 'a fetch differs from what the segments hold', {
      read: read.length,
      stored: stored.length,
    })
  }

  /** Starts a compaction without waiting for it. */
  clean(): void {
    void this.fixture.manager.cleaner.clean()
  }

  note(): void {
    if (this.hasFailed) return
    const { log } = this
    // With a single replica, everything durable is committed.
    if (!this.hasOtherLeaders || this.random.below(4) === 0) this.commit()
    this.durableEnd = Math.max(this.durableEnd, log.durableEndOffset)
    this.cleanableEnd = Math.max(this.cleanableEnd, log.lastStableOffset)
  }

  commit(): void {
    this.log.updateHighWatermark(this.log.durableEndOffset)
    this.committedEnd = this.log.highWatermark
  }

  followAnother(): void {
    this.log.truncateTo(this.committedEnd as Offset)
    assert(this.log.logEndOffset === this.committedEnd, 'a truncation removes committed records', {
      end: this.log.logEndOffset,
      committedEnd: this.committedEnd,
    })
    this.forgetBehind(this.committedEnd)
    this.durableEnd = Math.min(this.durableEnd, this.committedEnd)
    this.restart()
  }

  appendOfSilent(): void {
    if (this.silent !== null && this.random.below(3) === 0) this.append(this.silent)
  }

  append(producer = this.random.below(4) === 0 ? null : this.producers[this.random.below(3)]!): void {
    const count = 1 + this.random.below(4)
    const baseOffset = this.log.logEndOffset
    const records = Array.from({ length: count }, (_, index) => {
      const value = this.random.below(6) === 0 ? null : `${baseOffset + index}/`.padEnd(10 + this.random.below(60), '.')
      return { key: `key-${this.random.below(this.keys)}`, value }
    })
    if (producer !== null && producer !== this.silent && producer.transaction === 0 && this.random.below(2) === 0)
      producer.transaction = ++this.transactions
    const transaction = producer?.transaction ?? 0
    const batch = buildBatch(
      records.map(({ key, value }, index) => {
        return {
          timestamp: START_MS + baseOffset + index,
          key: Buffer.from(key),
          value: value === null ? null : Buffer.from(value),
        }
      }),
      {
        compression: CODECS[this.random.below(CODECS.length)]!,
        ...(producer === null
          ? {}
          : { producerId: producer.id, producerEpoch: producer.epoch, baseSequence: producer.sequence }),
        transactional: transaction > 0,
      },
    )
    const sent = Buffer.from(batch)
    if (this.log.appendAsLeader(batch, EPOCH, 'client').kind !== 'appended') return
    if (transaction > 0 && !this.outcomes.has(transaction))
      this.outcomes.set(transaction, { fate: 'open', markerOffset: Infinity })
    for (const [index, record] of records.entries())
      this.written.push({ ...record, offset: baseOffset + index, transaction })
    if (producer === null) return
    producer.sequence += count
    producer.inFlight = [...producer.inFlight, { batch: sent, baseOffset }].slice(-IN_FLIGHT_MAX)
  }

  endTransaction(): void {
    const producer = this.producers.find(({ transaction }) => transaction > 0)
    if (producer === undefined) return
    const outcome = this.random.below(2) === 0 ? 'abort' : 'commit'
    const markerOffset = this.log.logEndOffset
    const marker = buildEndTransactionMarker({
      outcome,
      producerId: producer.id,
      producerEpoch: producer.epoch,
      coordinatorEpoch: 1,
      timestamp: START_MS + markerOffset,
    })
    if (this.log.appendAsLeader(marker, EPOCH, 'transaction-marker').kind !== 'appended') return
    this.outcomes.set(producer.transaction, { fate: outcome, markerOffset })
    producer.transaction = 0
  }

  async end(): Promise<void> {
    const dice = this.random.below(5)
    if (dice === 0) await this.fixture.close()
    else if (dice === 1) this.die()
    else await this.dieDuring(this.random.below(60))
  }

  die(): void {
    if (this.random.below(3) === 0) this.fixture.kill()
    else this.fixture.crash(this.random.below(3) > 0 ? this.random : undefined)
  }

  /** Kills the process, usually in the middle of a compaction. */
  async dieDuring(operations: number): Promise<void> {
    const revive = dieAfter(this.fixture.fs, operations)
    this.clean()
    await this.fixture.scheduler.advance(this.random.below(100))
    this.die()
    revive()
  }

  async reopen(): Promise<void> {
    while (this.random.below(4) === 0) {
      const revive = dieAfter(this.fixture.fs, this.random.below(25))
      await this.fixture
        .tryOpen()
        .catch((error: NodeJS.ErrnoException) =>
          assert(error.code === 'EIO', 'startup fails without an injected fault', { error: error.message }),
        )
      this.die()
      revive()
    }
    await this.fixture.open()
    this.log = await this.fixture.log()
    const { log } = this
    assert(log.corruption === null, 'an intact log is reported as corrupt', { problem: log.corruption?.message })
    assert(log.logEndOffset >= this.durableEnd, 'durable records are lost', {
      end: log.logEndOffset,
      durableEnd: this.durableEnd,
    })
    const leftovers = this.fixture.fs.list(this.log.directory).filter((name) => /\.(cleaned|swap|deleted)$/.test(name))
    assert(leftovers.length === 0, 'startup leaves temporary compaction files behind', { leftovers })
    this.forgetBehind(log.logEndOffset)
    await this.fixture.settle()
    this.durableEnd = log.durableEndOffset
    this.commit()
    this.note()
  }

  /** Drops the lost tail from the model. */
  forgetBehind(end: number): void {
    this.written = this.written.filter(({ offset }) => offset < end)
    for (const [transaction, { markerOffset }] of this.outcomes) {
      if (markerOffset !== Infinity && markerOffset >= end)
        this.outcomes.set(transaction, { fate: 'open', markerOffset: Infinity })
      if (!this.written.some((one) => one.transaction === transaction)) this.outcomes.delete(transaction)
    }
    this.cleanableEnd = Math.min(this.cleanableEnd, end)
    if (this.silent !== null) this.silent.inFlight = this.silent.inFlight.filter(({ baseOffset }) => baseOffset < end)
  }

  async check(): Promise<void> {
    const batches = await this.readAll()
    const found = new Map<number, Written>()
    for (const batch of batches) {
      if (batch.isControl) continue
      const records = recordsOf(batch.buffer, 0)
      assert(records.ok, 'records cannot be read', { at: batch.baseOffset })
      for (const { offset, timestamp, key, value } of records.value) {
        assert(timestamp === START_MS + offset, 'a record has the wrong timestamp', { offset, timestamp })
        found.set(offset, { offset, key: String(key), value: textOf(value), transaction: 0 })
      }
    }
    const byOffset = new Map(this.written.map((one) => [one.offset, one]))
    for (const [offset, { key, value }] of found) {
      const was = byOffset.get(offset)
      assert(was !== undefined && was.key === key && was.value === value, 'a record is not what was written', {
        offset,
        key,
        value,
        was,
      })
    }
    const latest = this.latestCommitted()
    for (const record of this.written) {
      const isWanted =
        record.offset >= this.cleanableEnd ||
        (latest.get(record.key) === record && (record.value !== null || this.keepsTombstones))
      if (isWanted)
        assert(found.has(record.offset), 'a record is missing', {
          ...record,
          fate: this.outcomes.get(record.transaction)?.fate,
          cleanableEnd: this.cleanableEnd,
        })
    }
    this.checkCommitted(batches, latest)
    await this.checkTimes(found)
    this.checkProducers()
  }

  latestCommitted(): Map<string, Written> {
    const latest = new Map<string, Written>()
    for (const record of this.written) {
      if (record.transaction === 0 || this.outcomes.get(record.transaction)?.fate === 'commit')
        latest.set(record.key, record)
    }
    return latest
  }

  async readAll(): Promise<BatchView[]> {
    const { log } = this
    const batches: BatchView[] = []
    for (let at = log.logStartOffset; at < log.logEndOffset;) {
      const read = await log.read({
        startOffset: at,
        endOffsetMax: log.logEndOffset,
        bytesMax: 700,
        minimum: 'at-least-one-batch',
      })
      assert(read.kind === 'read' && read.nextOffset > at, 'a read must make progress', { at, read })
      for (const records of read.records) {
        for (const step of batchesIn(records)) {
          assert(verifyBatchCrc(records, step.at), 'a read returns a corrupt batch', { at })
          batches.push(new BatchView(Buffer.from(new BatchView(records, step.at).bytes), 0))
        }
      }
      at = read.nextOffset
    }
    return batches
  }

  /** Checks the view of a read_committed consumer, which relies only on the log's list of aborted transactions. */
  checkCommitted(batches: readonly BatchView[], latest: ReadonlyMap<string, Written>): void {
    const { log } = this
    const openFrom = Math.min(
      log.logEndOffset,
      ...this.written
        .filter(({ transaction }) => this.outcomes.get(transaction)?.fate === 'open')
        .map(({ offset }) => offset),
    )
    assert(log.lastStableOffset === openFrom, 'the last stable offset does not match the open transactions', {
      is: log.lastStableOffset,
      openFrom,
    })
    const aborted = [...log.abortedTransactions(log.logStartOffset, log.logEndOffset)!].toSorted(
      (a, b) => a.firstOffset - b.firstOffset,
    )
    const ignored = new Set<number>()
    const seen = new Map<string, string | null>()
    for (const batch of batches) {
      if (batch.baseOffset >= openFrom) break
      while (aborted.length > 0 && aborted[0]!.firstOffset <= batch.lastOffset) ignored.add(aborted.shift()!.producerId)
      const records = recordsOf(batch.buffer, 0)
      if (!records.ok) continue
      if (batch.isControl) {
        const control = records.value[0] === undefined ? null : readControlRecord(records.value[0])
        if (control?.kind === 'end-transaction' && control.outcome === 'abort') ignored.delete(batch.producerId)
      } else if (!batch.isTransactional || !ignored.has(batch.producerId)) {
        for (const { key, value } of records.value) seen.set(String(key), textOf(value))
      }
    }
    const below = new Map<string, string | null>()
    for (const record of this.written) {
      if (
        record.offset < openFrom &&
        (record.transaction === 0 || this.outcomes.get(record.transaction)?.fate === 'commit')
      )
        below.set(record.key, record.value)
    }
    for (const [key, value] of below)
      assert((seen.get(key) ?? null) === value, 'a consumer ends up with the wrong value', {
        key,
        value,
        seen: seen.get(key),
        latest: latest.get(key),
      })
    for (const key of seen.keys()) assert(below.has(key), 'a consumer sees aborted records', { key })
  }

  async checkTimes(found: ReadonlyMap<number, Written>): Promise<void> {
    const last = Math.max(-1, ...found.keys())
    const looked = await this.log.offsetForTimestamp(START_MS + last)
    if (last >= 0)
      assert(looked !== null && looked !== 'corrupt' && looked.offset >= last, 'a timestamp lookup finds nothing', {
        last,
        looked,
      })
  }

  /** Retries all in-flight batches. */
  checkProducers(): void {
    this.sendAgain(this.producers)
    this.restart()
  }

  sendAgain(producers: readonly Producer[]): void {
    const { log } = this
    for (const { batch, baseOffset } of producers.flatMap(({ inFlight }) => inFlight)) {
      if (baseOffset >= log.logEndOffset) continue
      const outcome = log.appendAsLeader(Buffer.from(batch), EPOCH, 'client')
      assert(
        outcome.kind === 'duplicate' && outcome.firstOffset === baseOffset,
        'a retried batch is not detected as a duplicate',
        { baseOffset, outcome },
      )
    }
  }

  /** The latest writes may be lost, so producers bump their epoch and continue their transactions. */
  restart(): void {
    for (const producer of this.producers) {
      const view = this.log.activeProducers.find(({ producerId }) => producerId === producer.id)
      const open = this.written.findLast(
        ({ transaction, offset }) =>
          this.outcomes.get(transaction)?.fate === 'open' && offset === view?.currentTransactionStartOffset,
      )
      producer.epoch = (view?.producerEpoch ?? producer.epoch) + 1
      producer.sequence = 0
      producer.transaction = open?.transaction ?? 0
      producer.inFlight = []
    }
  }
}

/** Throws if an invariant is violated. */
export function playCleanedLog(seed: number): Promise<void> {
  return play(new Story(seed))
}

export async function play(story: Story): Promise<void> {
  story.log = await story.fixture.log()
  for (let life = 0; life < LIVES; life++) {
    const steps = story.random.below(STEPS_MAX)
    for (let step = 0; step < steps; step++) {
      if (life === 0) story.appendOfSilent()
      await story.step()
    }
    await story.end()
    await story.reopen()
    await story.check()
  }
  if (story.silent !== null) story.sendAgain([story.silent])
  await story.fixture.close()
}
