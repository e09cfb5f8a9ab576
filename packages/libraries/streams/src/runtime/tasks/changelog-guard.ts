/**
 * Keeps the state of one active task in its changelogs. Brokers expire records by the wall clock, but windows close by
 * stream time. The guard therefore disables the broker's retention, and finds the records that the task can purge.
 */
import { BrokerError, offsetsAt, OffsetTime } from '@kavka/client'
import type { OffsetToCommit } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { changelogTopicOf } from '../../operators/store-serdes.ts'
import { INT64_BYTES, readInt64 } from '../../state/binary-string.ts'
import type { ChangelogRecord } from '../../state/changelog.ts'
import { ADDITIONAL_RETENTION_MS } from '../../state/store-spec.ts'
import type { StoreSpec } from '../../state/store-spec.ts'
import { decodeCommitMetadata } from '../../task/commit-metadata.ts'
import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import type { Lookups } from '../base/lookups.ts'
import { lossOf } from '../changelogs/lost-state.ts'
import type { ChangelogRange } from '../changelogs/lost-state.ts'
import { neededOffsetOf, withNeededOffsets } from '../changelogs/needed-offsets.ts'
import type { HeldTask } from './held-task.ts'

const RECREATED = 'it lacks records that the task has committed, so it was recreated or truncated'
const TIMEOUT = { timeoutMs: 30_000 }

export class ChangelogGuard {
  readonly #environment: Environment
  readonly #task: HeldTask
  readonly #lookups: Lookups
  readonly #inputs: readonly TopicPartition[]
  /** The needed offsets for the next commit, by store. */
  readonly #needed = new Map<string, number>()
  /** The results of `advance`. A committed offset alone allows no purge, because MirrorMaker renumbers records. */
  readonly #expiredTo = new Map<string, number>()

  constructor(environment: Environment, task: HeldTask, lookups: Lookups, inputs: readonly TopicPartition[]) {
    this.#environment = environment
    this.#task = task
    this.#lookups = lookups
    this.#inputs = inputs
  }

  /** Runs before a store is restored or discarded. Rejects if a part of its state is gone. */
  async verify(spec: StoreSpec, range: ChangelogRange): Promise<void> {
    const { scheduler } = this.#environment
    const { topic, partition } = this.#changelogOf(spec.name)
    const isWindowed = 'retentionMs' in spec
    const keepsRetention = isWindowed && !(await this.#disableRetention(topic))
    // If the task has moved on, these offsets cover every purge that `range` shows.
    const committed = await this.#lookups.committed(this.#inputs)
    const neededOffset = neededOffsetOf(spec.name, committed)
    const streamTime = Math.max(...committed.map(({ metadata }) => decodeCommitMetadata(metadata).partitionTime))
    const behindMs = streamTime < 0 ? null : scheduler.wallMs() - streamTime
    const expiresByTime = keepsRetention || (isWindowed && neededOffset === undefined)
    const isUnwritten =
      neededOffset !== undefined && range.logStartOffset === 0 && (await this.#isUnwritten({ topic, partition }))
    const loss = isUnwritten ? RECREATED : lossOf({ ...range, neededOffset, behindMs, expiresByTime })
    if (loss !== null) throw this.#lostState(spec.name, loss)
    // A changelog can have only aborted records, so its end offset does not prove that the store has state.
    if (neededOffset !== undefined || range.logStartOffset > 0)
      this.#needed.set(spec.name, Math.max(neededOffset ?? range.logStartOffset, range.firstOffset))
  }

  /** Returns the records to write. A purge goes by timestamps, so none may be older than its entry in the store. */
  prepareWrite(store: string, records: readonly ChangelogRecord[]): readonly ChangelogRecord[] {
    if (!this.#needed.has(store) && records.length > 0) this.#needed.set(store, 0)
    if (!this.#task.subtopology.stores.some(({ name, kind }) => name === store && kind === 'session')) return records
    return records.map((record) => {
      const end = readInt64(record.key, record.key.length - 2 * INT64_BYTES)
      return record.timestamp < end ? { ...record, timestamp: end } : record
    })
  }

  /** Throws if a write began before the store's checkpoint. The transaction must not commit then. */
  checkWritten(store: string, baseOffset: number): void {
    // The broker may not know the offset of a duplicate batch.
    if (baseOffset >= 0 && baseOffset < (this.#task.state.checkpoint(store)?.offset ?? 0))
      throw this.#lostState(store, RECREATED)
  }

  /** Call it after `prepareWrite`. It omits the `incomplete` stores, so that the next owner fills them again. */
  annotate(offsets: readonly OffsetToCommit[], incomplete: readonly string[]): OffsetToCommit[] {
    const needed = new Map(this.#needed)
    for (const store of incomplete) needed.delete(store)
    return offsets.map((offset) => withNeededOffsets(offset, needed))
  }

  /** Moves the needed offsets past expired windows. */
  async advance(): Promise<void> {
    const { subtopology, state } = this.#task
    const expired = subtopology.stores.flatMap((spec) => {
      if (!('retentionMs' in spec) || !this.#needed.has(spec.name)) return []
      const time = state.committedSegments(spec).retainedFrom - ADDITIONAL_RETENTION_MS
      return time > 0 ? { store: spec.name, time } : []
    })
    for (const { store, time } of expired) {
      const changelog = this.#changelogOf(store)
      const [offset = -1] = await offsetsAt(this.#environment.admin, [changelog], time, TIMEOUT)
      if (offset <= (this.#expiredTo.get(store) ?? 0)) continue
      const [logStartOffset] = await offsetsAt(this.#environment.admin, [changelog], OffsetTime.EARLIEST, TIMEOUT)
      // Without an expired record before it, the offset may follow a deletion of open windows.
      if (offset <= logStartOffset!) continue
      this.#needed.set(store, offset)
      this.#expiredTo.set(store, offset)
    }
  }

  /** The offsets before which the changelogs of windows can be deleted. */
  purgeable(committed: readonly OffsetToCommit[]): OffsetToCommit[] {
    return Array.from(this.#expiredTo, ([store, offset]) => ({
      ...this.#changelogOf(store),
      offset: Math.min(offset, neededOffsetOf(store, committed) ?? 0),
    }))
  }

  /** Looks up the end offset again, because it must be newer than the committed offsets. */
  async #isUnwritten(changelog: TopicPartition): Promise<boolean> {
    const endOffset = await this.#lookups.end(changelog, 'read_uncommitted')
    return endOffset === 0 || this.#lookups.hasOnlyAbortedRecords(changelog, endOffset)
  }

  #lostState(store: string, loss: string): StreamsError {
    const { topic, partition } = this.#changelogOf(store)
    return new StreamsError(
      `Cannot restore store ${store} of task ${this.#task.id}, because changelog ${topic}-${partition} has lost ` +
        `state: ${loss}. To recompute the results, stop all instances and run "kavka streams reset ` +
        `${this.#environment.settings.applicationId}". To continue with empty state, give the store or join a new name, ` +
        'and list it in the option emptyStores',
    )
  }

  #changelogOf(store: string): TopicPartition {
    return { topic: changelogTopicOf(this.#environment.settings.applicationId, store), partition: this.#task.partition }
  }

  /**
   * The topology keeps Java's retention, because the coordinator rejects a member whose topic settings differ from
   * those of the group. Returns false if the cluster rejects the change.
   */
  async #disableRetention(topic: string): Promise<boolean> {
    if ((await this.#lookups.setting(topic, 'retention.ms')) === '-1') return true
    try {
      await this.#lookups.changeSetting(topic, 'retention.ms', '-1')
      return true
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      this.#environment.logger.warn(
        `Failed to set retention.ms=-1 on changelog topic ${topic} (${error.errorName}), so its retention can delete ` +
          'open windows. Grant AlterConfigs on the topic. Alternatively, grant DescribeConfigs and set the value yourself',
      )
      return false
    }
  }
}
