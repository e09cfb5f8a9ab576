import { ExactReader, Reader } from '@kavka/protocol'
import type { Encodable, MessageCodec } from '@kavka/protocol'
import type { CoordinatorRecord } from '../../../runtime/coordinator-core.ts'
import { storedKey, storedValue } from '../../../runtime/stored-message.ts'
import type { GroupEpoch, TargetEpoch } from './group-parts.ts'
import { listedPartitions, partitionSet } from './partitions.ts'
import type { PartitionSet, TopicPartitions } from './partitions.ts'
import { hashNumber } from './topics-hash.ts'

const VERSION = 0

/** Converts between a value in memory and the message of its record. */
interface Conversion<Value, Stored> {
  store(value: Value): Encodable<Stored>
  load(stored: Stored): Value
}

interface RecordFormat<Value> extends Conversion<Value, object> {
  readonly keyCodec: MessageCodec<{ readonly groupId: string }>
  readonly valueCodec: MessageCodec<object>
}

export function recordFormat<Value, Stored extends object>(
  keyCodec: RecordFormat<Value>['keyCodec'],
  valueCodec: MessageCodec<Stored>,
  conversion: Conversion<Value, NoInfer<Stored>>,
): RecordFormat<Value> {
  return { keyCodec, valueCodec, ...conversion }
}

/**
 * Converts the changes of one group type to and from their records. A change has the fields of its record's key, except
 * for the group ID.
 */
export class ChangeRecords<Change extends { readonly kind: string; readonly value: unknown }> {
  readonly #formats: Readonly<Record<string, RecordFormat<unknown>>>

  constructor(formats: { readonly [Each in Change as Each['kind']]: RecordFormat<NonNullable<Each['value']>> }) {
    this.#formats = formats
  }

  recordOf(groupId: string, change: Change): CoordinatorRecord {
    const format = this.#formats[change.kind]!
    return {
      key: storedKey(format.keyCodec, { groupId, ...change }),
      value: change.value === null ? null : storedValue(format.valueCodec, format.store(change.value), VERSION),
    }
  }

  /** Returns null for a record that is ignored. Throws DecodeError. */
  changeOf(key: Buffer, value: Buffer | null): Change | null {
    const keys = new Reader(key)
    const type = keys.int16()
    for (const [kind, format] of Object.entries(this.#formats)) {
      if (format.keyCodec.apiKey !== type) continue
      const { groupId: _, ...fields } = format.keyCodec.decode(keys, VERSION)
      const values = value && new ExactReader(value)
      const loaded = values && format.load(format.valueCodec.decode(values, values.int16()))
      return { kind, ...fields, value: loaded } as Change
    }
    return null
  }
}

export const GROUP_EPOCH = {
  store: ({ epoch, topicsHash }) => ({ epoch, metadataHash: hashNumber(topicsHash) }),
  load: ({ epoch, metadataHash }) => ({ epoch, topicsHash: String(metadataHash) }),
} satisfies Conversion<GroupEpoch, { epoch: number; metadataHash: number }>

export const TARGET_EPOCH: Conversion<TargetEpoch, { assignmentEpoch: number; assignmentTimestamp: number }> = {
  store: ({ epoch, assignedAtMs }) => ({ assignmentEpoch: epoch, assignmentTimestamp: assignedAtMs }),
  load: ({ assignmentEpoch, assignmentTimestamp }) => ({ epoch: assignmentEpoch, assignedAtMs: assignmentTimestamp }),
}

export const TARGET_PARTITIONS: Conversion<PartitionSet, { topicPartitions: TopicPartitions }> = {
  store: (set) => ({ topicPartitions: listedPartitions(set) }),
  load: ({ topicPartitions }) => partitionSet(topicPartitions),
}
