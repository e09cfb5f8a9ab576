/** Drives one log as its replica would, and tracks the expected content in a model. */
import { assert } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { ErrorCode, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { LeaderEpoch, Offset, Uuid } from '@kavka/protocol'
import { BatchView } from '../../log/batches/batch-view.ts'
import type { LogCorruption } from '../../partition-log.ts'
import type { DiskLog } from '../../log/disk-log.ts'
import { journalForSeed, LogFixture, PARTITION } from '../log-fixture.ts'
import { Clients, RECORDS_MAX } from './clients.ts'
import type { WrittenBatch } from './clients.ts'
import {
  checkEpochs,
  checkProducers,
  checkSealedIndexes,
  checkTimestamps,
  checkWritersOfWhatIsLeft,
  readWhole,
} from './log-checks.ts'
import { LogHistory } from './log-history.ts'

/** Records are about 100 seconds old, so some expire during a run. */
const EXPIRED_MS = 99_500

export class OwnedLog {
  readonly random: Random
  readonly fixture: LogFixture
  readonly history = new LogHistory()
  readonly clients: Clients
  readonly movesStart: boolean
  /** If true, batches are appended as a follower. */
  readonly follows: boolean
  /** If true, the process tends to die while the index files are out of sync with the log. */
  readonly dwellsOnIndexes: boolean
  /** True while the process is dying and file operations can fail. */
  isDying = false
  /** True after a possibly interrupted truncation, when only the files show the log's content. */
  isCut = false
  /** True after injected corruption. Files that startup does not read can stay corrupt. */
  hasCorruptingDisk = false
  log!: DiskLog
  #epoch = 0
  #wasTruncationInterrupted = false
  /** The number of topic incarnations so far. */
  #topics = 1
  /** The largest high watermark value that the log of the current topic may have checkpointed. */
  #highWatermarkMax = 0
  /** The last durable end offset reported through `onDurable`. */
  #reportedDurableEnd = 0

  constructor(seed: number, random: Random) {
    this.random = random
    this.clients = new Clients(random)
    this.movesStart = seed % 3 === 0
    this.follows = seed % 4 === 1
    this.dwellsOnIndexes = seed % 16 === 9
    this.fixture = new LogFixture({
      seed,
      config: {
        segmentBytes: random.below(3) > 0 ? 1_500 : 6_000,
        indexIntervalBytes: 200,
        flushMessages: seed % 35 === 0 ? 2 : seed % 5 === 0 ? Number.MAX_SAFE_INTEGER : 1,
        fileDeleteDelayMs: 5,
        retentionMs: seed % 6 === 0 ? EXPIRED_MS : -1,
      },
      manager: {
        journal: journalForSeed(seed),
        recoveryPointCheckpointIntervalMs: 25,
        highWatermarkCheckpointIntervalMs: 10,
        tailCacheBytesMax: seed % 2 === 0 ? 2_000 : 1_000_000,
        readCache: { bytesMax: seed % 3 === 0 ? 0 : 200_000, readBytesMin: 1 },
      },
    })
  }

  /** A failed log directory is not queried. */
  get isOnline(): boolean {
    return this.fixture.manager.directories.every(({ state }) => state === 'online')
  }

  /** Opens the current topic's log. A leftover log of an earlier topic is first marked as stray. */
  obtain(): void {
    const { manager, config } = this.fixture
    let obtained = manager.getOrCreate(PARTITION, this.#topicId, config)
    if (!obtained.ok && obtained.error.errorCode === ErrorCode.INCONSISTENT_TOPIC_ID) {
      manager.markStray(PARTITION)
      obtained = manager.getOrCreate(PARTITION, this.#topicId, config)
    }
    assert(obtained.ok, 'there is no log', { problem: obtained.ok ? null : obtained.error.message })
    this.#own(obtained.value as DiskLog)
    const highWatermark = manager.checkpointedHighWatermark(PARTITION)
    this.#highWatermarkMax = Math.max(this.#highWatermarkMax, this.log.logStartOffset)
    assert(highWatermark <= this.#highWatermarkMax, 'the committed offset is higher than expected', {
      highWatermark,
      max: this.#highWatermarkMax,
    })
    this.log.updateHighWatermark(Math.min(highWatermark, this.log.logEndOffset) as Offset)
  }

  appendData(count = this.clients.someRecords()): void {
    this.#append(this.clients.data(count), 'client')
  }

  endTransaction(): void {
    this.#append(this.clients.marker(), 'transaction-marker')
  }

  startEpoch(): void {
    this.#epoch++
    this.log.assignEpochStart(this.#epoch as LeaderEpoch)
  }

  commit(end = this.log.durableEndOffset): void {
    this.log.updateHighWatermark(end)
    this.#highWatermarkMax = Math.max(this.#highWatermarkMax, this.log.highWatermark)
  }

  truncate(): void {
    const {
      log,
      history: { now },
    } = this
    const { logEndOffset: endBefore, highWatermark } = log
    const end = this.#someOffset()
    log.truncateTo(end as Offset)
    // An interrupted truncation can have removed any part of the range.
    now.durableEndOffset = Math.min(now.durableEndOffset, this.isDying ? this.#lowestEndOf(end) : log.logEndOffset)
    this.isCut = this.isDying
    this.#wasTruncationInterrupted ||= this.isDying
    if (this.isDying) return
    this.#noteCut(highWatermark)
    const isWiped = log.sizeBytes === 0
    now.batches = now.batches.filter((batch) => !isWiped && new BatchView(batch, 0).lastOffset < end)
    this.clients.continueFrom(log.activeProducers)
    // Refill to the previous log end offset, so that offsets alone cannot reveal the change.
    const missing = endBefore - log.logEndOffset
    if (missing > 0 && missing < RECORDS_MAX && this.random.below(2) === 0) this.appendData(missing)
  }

  /**
   * Restarts the log at a new offset. A follower does this when its leader has deleted all records that they share, or
   * when the leader's log is shorter.
   */
  startOver(): void {
    const {
      log,
      history: { now },
    } = this
    const { logStartOffset, logEndOffset, highWatermark } = log
    const start = [logEndOffset, logEndOffset, logEndOffset + 3, logStartOffset, this.random.below(logEndOffset + 1)][
      this.random.below(5)
    ]!
    if (start < logEndOffset) now.durableEndOffset = 0
    log.truncateFullyAndStartAt(start as Offset, 'out-of-range')
    this.isCut = this.isDying
    this.#wasTruncationInterrupted ||= this.isDying
    if (this.isDying) return
    this.#noteCut(highWatermark)
    this.history.now = { batches: [], logStartOffset: start, durableEndOffset: 0 }
    this.clients.continueFrom(log.activeProducers)
  }

  advanceStart(): void {
    const {
      log,
      history: { now },
    } = this
    const start = this.#someOffset()
    this.commit(log.logEndOffset)
    log.advanceLogStartOffset(start as Offset)
    this.fixture.applyRetention()
    now.logStartOffset = Math.max(now.logStartOffset, log.logStartOffset)
  }

  /** Deletes the topic or marks it as stray, and creates a new topic with the same name. */
  replaceTopic(): void {
    const { manager, config } = this.fixture
    if (this.random.below(3) === 0) manager.markStray(PARTITION)
    else manager.delete(PARTITION, 'purge')
    this.beginTopic()
    const made = manager.getOrCreate(PARTITION, this.#topicId, config)
    assert(made.ok || this.isDying, 'a recreated topic gets no log', { problem: made.ok ? null : made.error.message })
    this.isCut = !made.ok
    if (made.ok) this.#own(made.value as DiskLog)
  }

  beginTopic(): void {
    this.#topics++
    this.#wasTruncationInterrupted = false
    this.history.restart()
    this.clients.continueFrom([])
    this.#highWatermarkMax = 0
    this.#epoch = 0
  }

  noteDurable(): void {
    if (!this.isOnline) return
    const { durableEndOffset, logEndOffset } = this.log
    assert(durableEndOffset <= logEndOffset, 'the durable end offset is beyond the log end', { durableEndOffset })
    // With other values of `flush.messages`, the durable end offset only means that the data is in the page cache.
    if (this.fixture.config.flushMessages === 1) this.history.noteDurable(durableEndOffset)
  }

  /** Waits until no I/O is in flight, then checks the notifications and the files. */
  async rest(): Promise<void> {
    await this.fixture.settle()
    if (this.isDying || !this.isOnline) return
    const { durableEndOffset } = this.log
    assert(this.#reportedDurableEnd === durableEndOffset, 'the owner was not notified of the durable end offset', {
      told: this.#reportedDurableEnd,
      durableEndOffset,
    })
    if (!this.hasCorruptingDisk) checkSealedIndexes(this.log, this.fixture.fs)
  }

  /** Checks the log after a restart and continues the model from its content. */
  async check(): Promise<void> {
    const { log, history, movesStart } = this
    if (log.corruption !== null) this.#continueAsFollower(log.corruption)
    history.recognize(log, await readWhole(log))
    const { batches } = history.now
    checkEpochs(log, batches)
    checkWritersOfWhatIsLeft(log, batches)
    // Producer state from deleted segments survives only in a snapshot.
    if (!movesStart) checkProducers(log, batches)
    await checkTimestamps(log, batches)
    if (this.random.below(2) === 0) await this.rest()
    this.clients.continueFrom(log.activeProducers)
  }

  /** A crash can take committed records only if they were not synced, or if they were being truncated. */
  #continueAsFollower({ found, offset, message }: LogCorruption): void {
    const { log, fixture } = this
    const mayLoseCommitted =
      fixture.config.flushMessages > 1 || (found === 'missing-tail' && this.#wasTruncationInterrupted)
    const isCommitted = offset < fixture.manager.checkpointedHighWatermark(PARTITION)
    assert(mayLoseCommitted && isCommitted, 'an intact log is reported as corrupt', { problem: message })
    if (found === 'missing-tail') return log.repair.forgetMissingTail()
    const { logStartOffset, highWatermark } = log
    log.truncateFullyAndStartAt(logStartOffset, 'repair')
    this.#noteCut(highWatermark)
    this.history.restart()
    this.history.now.logStartOffset = logStartOffset
  }

  get #topicId(): Uuid {
    return Buffer.alloc(16, this.#topics).toString('base64url') as Uuid
  }

  #own(log: DiskLog): void {
    this.log = log
    this.history.opened(log.durableEndOffset)
    this.#reportedDurableEnd = log.durableEndOffset
    log.onDurable(() => {
      if (this.log === log) this.#reportedDurableEnd = log.durableEndOffset
    })
  }

  #append({ batch, stored }: WrittenBatch, origin: 'client' | 'transaction-marker'): void {
    const { log } = this
    const epoch = this.#epoch as LeaderEpoch
    if (this.follows) setBaseOffsetAndLeaderEpoch(batch, 0, log.logEndOffset, epoch)
    const { kind } = this.follows ? log.appendAsFollower(batch, epoch) : log.appendAsLeader(batch, epoch, origin)
    assert(this.isDying || kind === 'appended', 'a valid batch is rejected', { kind })
    if (kind !== 'appended') return
    this.history.now.batches.push(Buffer.from(batch))
    stored()
  }

  #someOffset(): number {
    const { logStartOffset } = this.history.now
    return logStartOffset + this.random.below(this.log.logEndOffset - logStartOffset + 1)
  }

  /** Updates the model after a truncation. The high watermark is checkpointed immediately only if it decreased. */
  #noteCut(highWatermarkBefore: number): void {
    const { highWatermark, durableEndOffset } = this.log
    this.#highWatermarkMax =
      highWatermark < highWatermarkBefore ? highWatermark : Math.max(this.#highWatermarkMax, highWatermark)
    this.#reportedDurableEnd = durableEndOffset
  }

  /**
   * A truncation removes the whole batch that contains `end`. If that batch also contains the log start offset, the
   * truncation removes all records.
   */
  #lowestEndOf(end: number): number {
    const cut = this.history.now.batches
      .map((batch) => new BatchView(batch, 0))
      .find(({ lastOffset }) => lastOffset >= end)
    const cutEnd = Math.min(end, cut?.baseOffset ?? end)
    return cutEnd < this.log.logStartOffset ? 0 : cutEnd
  }
}
