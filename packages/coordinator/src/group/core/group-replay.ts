import { DecodeError } from '@kavka/protocol'
import type { ReplayedMarker, ReplayedRecord } from '../../runtime/coordinator-core.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { consumerRecords } from './consumer/consumer-records.ts'
import { decodeGroupValue, decodeOffsetValue, decodeRecordKey } from './group-records.ts'
import type { GroupTable } from './group-table.ts'
import type { Group } from './group.ts'
import { committedOffset } from './offsets/committed-offsets.ts'
import { ShareGroup } from './share/share-group.ts'
import { shareRecords } from './share/share-records.ts'
import { StreamsGroup } from './streams/streams-group.ts'
import { streamsRecords } from './streams/streams-records.ts'

/** A change to one part of a group. A null value deletes that part. */
interface GroupChange {
  readonly kind: string
  readonly value: unknown
}

interface Changeable<Change> {
  put(change: Change): unknown
}

/** Rebuilds groups and offsets from the records of `__consumer_offsets`, in log order. */
export class GroupReplay {
  readonly #table: GroupTable
  /** Malformed records are skipped, so that one bad record does not make all groups of the partition unavailable. */
  unreadableRecords = 0

  constructor(table: GroupTable) {
    this.#table = table
  }

  record(record: ReplayedRecord): void {
    try {
      this.#apply(record)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.unreadableRecords++
    }
  }

  marker({ producerId, result }: ReplayedMarker): void {
    this.#table.endTransaction(producerId, result)
  }

  #apply(record: ReplayedRecord): void {
    const key = decodeRecordKey(record.key)
    switch (key.kind) {
      case 'offset':
        this.#applyOffset(record, key.groupId, key.topic, key.partition)
        return
      case 'group':
        if (record.value === null) this.#table.eraseClassic(key.groupId)
        else this.#table.restore(key.groupId, decodeGroupValue(record.value))
        return
      case 'consumer':
        this.#put(ConsumerGroup, key.groupId, consumerRecords.changeOf(record.key, record.value))
        return
      case 'streams':
        this.#put(StreamsGroup, key.groupId, streamsRecords.changeOf(record.key, record.value))
        return
      case 'share':
        this.#put(ShareGroup, key.groupId, shareRecords.changeOf(record.key, record.value))
        return
      case 'unknown':
        // Ignore record types of a newer Kafka. They stay in the log.
        return
    }
  }

  #put<Change extends GroupChange>(
    Kind: new (groupId: string) => Group & Changeable<Change>,
    groupId: string,
    change: Change | null,
  ): void {
    const group =
      change === null ? null : this.#table.toRestore(Kind, groupId, change.value === null ? 'tombstone' : 'value')
    if (change === null || group === null) return
    if (change.kind === 'epoch' && change.value === null) this.#table.erase(groupId)
    else group.put(change)
  }

  #applyOffset(record: ReplayedRecord, groupId: string, topic: string, partition: number): void {
    if (record.value === null) {
      this.#table.deleteOffset(groupId, topic, partition)
      return
    }
    const committed = committedOffset(decodeOffsetValue(record.key, record.value), record.offset)
    if (record.producerId < 0) this.#table.putOffset(groupId, topic, partition, committed)
    else this.#table.putPendingOffset(record.producerId, { groupId, topic, partition }, committed)
  }
}
