/** A consumer group that reads to the end, commits and stops. It detects a truncation as Kafka's clients do. */
import { deepEqual } from 'node:assert/strict'
import { commitOffsets, fetchCommitted, leaderSource, readBatches } from '@kavka/client'
import { batchLeaderEpoch } from '@kavka/protocol'
import type { PlainRecord } from '../../backup/record-history.ts'
import { liveRecords } from '../../backup/record-history.ts'
import { PARTITION, TOPIC } from './replica-pair.ts'
import type { ReplicaPair } from './replica-pair.ts'

export function textOf({ offset, key, value }: PlainRecord): string {
  return `${offset} ${key}=${value?.trimEnd()}`
}

export class SequenceGroup {
  readonly id: string
  readonly #processed = new Set<string>()
  #highestOffset = 0
  #excusedEnd = 0

  constructor(id: string) {
    this.id = id
  }

  /** The operator has been warned, or Kafka would lose the same records. */
  excuse(): void {
    this.#excusedEnd = this.#highestOffset
  }

  /** A copy that is behind does not show which values are the latest. */
  async read(pair: ReplicaPair, wasCompacted: boolean, isBehind = false): Promise<void> {
    const { kafka, restorer } = pair.cluster
    const position = await this.#position(pair)
    const { records, logStartOffset, lastStableOffset } = await restorer.read(PARTITION, pair.startOffset)
    // After an unclean election, the link copies the records below the position again.
    if (lastStableOffset < position) return
    const skipped = (wasCompacted ? liveRecords(isBehind ? [] : records) : records)
      .filter(({ offset }) => offset < position && offset >= this.#excusedEnd)
      .map(textOf)
      .filter((text) => !this.#processed.has(text))
    deepEqual(skipped, [], `A group skips records: ${this.id} at offset ${position} has not read ${skipped.join(', ')}`)
    this.#excusedEnd = Math.max(this.#excusedEnd, logStartOffset)
    const last = records.at(-1)
    if (last === undefined || last.offset < position) return
    for (const record of records) if (record.offset >= position) this.#processed.add(textOf(record))
    const { batches } = await readBatches(leaderSource(kafka, PARTITION), last.offset, {
      isolation: 'read_uncommitted',
      bytesMax: 1,
    })
    if (batches.length === 0) return
    const leaderEpoch = batchLeaderEpoch(batches[0]!.bytes, 0)
    this.#highestOffset = Math.max(this.#highestOffset, last.offset + 1)
    await commitOffsets(kafka, this.id, [{ ...PARTITION, offset: last.offset + 1, leaderEpoch }])
  }

  async #position({ cluster: { kafka } }: ReplicaPair): Promise<number> {
    const [{ offset, leaderEpoch } = { offset: 0, leaderEpoch: -1 }] = await fetchCommitted(kafka, this.id, null)
    if (leaderEpoch === undefined || leaderEpoch < 0) return offset
    const { topics } = await kafka.toLeader(PARTITION, 'OffsetForLeaderEpoch', {
      replicaId: -1,
      topics: [{ topic: TOPIC, partitions: [{ partition: 0, leaderEpoch }] }],
    })
    return Math.min(offset, topics[0]!.partitions[0]!.endOffset)
  }
}
