import {
  groupMetadataKeyCodec,
  groupMetadataValueCodec,
  legacyOffsetCommitValueCodec,
  offsetCommitKeyCodec,
  offsetCommitValueCodec,
  Reader,
  ZERO_UUID,
} from '@kavka/protocol'
import type { Encodable, GroupMetadataValue, OffsetCommitValue } from '@kavka/protocol'
import type { CoordinatorRecord } from '../../runtime/coordinator-core.ts'
import { storedKey, storedValue } from '../../runtime/stored-message.ts'

/**
 * The records of `__consumer_offsets`, in the format that Kafka writes. The key starts with the record type, and the
 * value starts with its version. Both are int16. Kafka 4.3 writes offsets with version 4, or with version 1 if the
 * client requested a retention time. It writes group metadata with version 3.
 */

/** One committed offset as it is stored. */
export interface StoredOffset {
  readonly offset: number
  /** -1 if the client sent none. */
  readonly leaderEpoch: number
  readonly metadata: string
  readonly commitTimestampMs: number
  /** -1 if the broker's retention applies. */
  readonly expireTimestampMs: number
  readonly topicId: OffsetCommitValue['topicId']
}

export type GroupRecordKey =
  | { readonly kind: 'offset'; readonly groupId: string; readonly topic: string; readonly partition: number }
  | { readonly kind: 'group'; readonly groupId: string }
  /** A part of a group of that type. See `assigned/change-records.ts`. */
  | { readonly kind: 'consumer' | 'streams' | 'share'; readonly groupId: string }
  /** A record type from a Kafka version that is newer than this code. */
  | { readonly kind: 'unknown' }

const OFFSET_KEY_TYPES: readonly number[] = [0, 1]
const GROUP_KEY_TYPE = 2
const CONSUMER_RECORD_TYPES: readonly number[] = [3, 4, 5, 6, 7, 8, 16]
const STREAMS_RECORD_TYPES: readonly number[] = [17, 19, 20, 21, 22, 23]
const SHARE_RECORD_TYPES: readonly number[] = [10, 11, 12, 13, 14, 15]
const OFFSET_VALUE_VERSION = 4
const EXPIRING_OFFSET_VALUE_VERSION = 1
const GROUP_VALUE_VERSION = 3

/** Throws DecodeError for a malformed key. */
export function decodeRecordKey(key: Buffer): GroupRecordKey {
  const reader = new Reader(key)
  const recordType = reader.int16()
  if (OFFSET_KEY_TYPES.includes(recordType)) {
    const { group, topic, partition } = offsetCommitKeyCodec.decode(reader, 0)
    return { kind: 'offset', groupId: group, topic, partition }
  }
  if (recordType === GROUP_KEY_TYPE) return { kind: 'group', groupId: groupMetadataKeyCodec.decode(reader, 0).group }
  if (CONSUMER_RECORD_TYPES.includes(recordType)) return { kind: 'consumer', groupId: reader.string() }
  if (STREAMS_RECORD_TYPES.includes(recordType)) return { kind: 'streams', groupId: reader.string() }
  if (SHARE_RECORD_TYPES.includes(recordType)) return { kind: 'share', groupId: reader.string() }
  return { kind: 'unknown' }
}

/** Throws DecodeError for a malformed value or an unknown version. */
export function decodeOffsetValue(key: Buffer, value: Buffer): StoredOffset {
  const reader = new Reader(value)
  const version = reader.int16()
  if (key.readInt16BE(0) === 0 && version === 0) {
    const legacy = legacyOffsetCommitValueCodec.decode(reader, version)
    return {
      offset: legacy.offset,
      leaderEpoch: -1,
      metadata: legacy.metadata,
      commitTimestampMs: legacy.commitTimestamp,
      expireTimestampMs: -1,
      topicId: ZERO_UUID,
    }
  }
  const decoded = offsetCommitValueCodec.decode(reader, version)
  return {
    offset: decoded.offset,
    leaderEpoch: decoded.leaderEpoch,
    metadata: decoded.metadata,
    commitTimestampMs: decoded.commitTimestamp,
    expireTimestampMs: decoded.expireTimestamp,
    topicId: decoded.topicId,
  }
}

export function decodeGroupValue(value: Buffer): GroupMetadataValue {
  const reader = new Reader(value)
  return groupMetadataValueCodec.decode(reader, reader.int16())
}

export function offsetRecord(
  groupId: string,
  topic: string,
  partition: number,
  stored: StoredOffset,
): CoordinatorRecord {
  const expires = stored.expireTimestampMs >= 0
  const value = {
    offset: stored.offset,
    leaderEpoch: stored.leaderEpoch,
    metadata: stored.metadata,
    commitTimestamp: stored.commitTimestampMs,
    expireTimestamp: stored.expireTimestampMs,
    topicId: stored.topicId,
  }
  return {
    key: offsetKey(groupId, topic, partition),
    value: storedValue(offsetCommitValueCodec, value, expires ? EXPIRING_OFFSET_VALUE_VERSION : OFFSET_VALUE_VERSION),
  }
}

export function offsetTombstone(groupId: string, topic: string, partition: number): CoordinatorRecord {
  return { key: offsetKey(groupId, topic, partition), value: null }
}

/** The first record of a new group, before it has any member. */
export function newGroupRecord(groupId: string, stateTimestampMs: number): CoordinatorRecord {
  return groupRecord(groupId, {
    protocolType: '',
    generation: 0,
    protocol: null,
    leader: null,
    currentStateTimestamp: stateTimestampMs,
    members: [],
  })
}

export function groupTombstone(groupId: string): CoordinatorRecord {
  return { key: groupKey(groupId), value: null }
}

export function groupRecord(groupId: string, value: Encodable<GroupMetadataValue>): CoordinatorRecord {
  return { key: groupKey(groupId), value: storedValue(groupMetadataValueCodec, value, GROUP_VALUE_VERSION) }
}

function offsetKey(group: string, topic: string, partition: number): Buffer {
  return storedKey(offsetCommitKeyCodec, { group, topic, partition })
}

function groupKey(group: string): Buffer {
  return storedKey(groupMetadataKeyCodec, { group })
}
