/** Kafka's JSON formatters for `__consumer_offsets` and `__transaction_state`. */
import type { ConsumerRecord } from '@kavka/client'
import {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeVersioned,
  groupMetadataKeyCodec,
  groupMetadataValueCodec,
  offsetCommitKeyCodec,
  offsetCommitValueCodec,
  transactionLogKeyCodec,
  transactionLogValueCodec,
  ZERO_UUID,
} from '@kavka/protocol'
import type { MessageCodec } from '@kavka/protocol'

interface RecordCodecs {
  readonly key: MessageCodec<unknown>
  readonly value: MessageCodec<unknown>
  /** The key types that this formatter handles. */
  readonly types: readonly number[]
}

const codecs = {
  OffsetsMessageFormatter: { key: offsetCommitKeyCodec, value: offsetCommitValueCodec, types: [0, 1] },
  GroupMetadataMessageFormatter: { key: groupMetadataKeyCodec, value: groupMetadataValueCodec, types: [2] },
  TransactionLogMessageFormatter: { key: transactionLogKeyCodec, value: transactionLogValueCodec, types: [0] },
} as unknown as Readonly<Record<string, RecordCodecs>>

/** The version range of fields that exist only in some versions. */
const FIELD_VERSIONS: Readonly<Record<string, readonly [number, number]>> = {
  leaderEpoch: [3, Infinity],
  expireTimestamp: [1, 1],
  currentStateTimestamp: [2, Infinity],
  groupInstanceId: [3, Infinity],
  rebalanceTimeout: [1, Infinity],
}
/** Tagged fields that are omitted when they have these default values. */
const OMITTED_DEFAULTS: Readonly<Record<string, unknown>> = {
  topicId: ZERO_UUID,
  previousProducerId: -1,
  nextProducerId: -1,
  nextProducerEpoch: -1,
  clientTransactionVersion: 0,
}

/** Finds a formatter by Kafka class name. Returns undefined if it is unknown. */
export function coordinatorFormatOf(name: string): ((record: ConsumerRecord) => Buffer) | undefined {
  const kind = Object.hasOwn(codecs, name) ? codecs[name]! : undefined
  return kind === undefined ? undefined : (record) => Buffer.from(textOf(record, kind))
}

function textOf({ key, value }: ConsumerRecord, kind: RecordCodecs): string {
  if (key === null) return ''
  const type = coordinatorKeyType(key)
  if (!kind.types.includes(type)) return ''
  const keyData = type === kind.key.apiKey ? decodeCoordinatorKey(kind.key, key) : null
  if (keyData === null) return ''
  const version = value === null ? -1 : value.readInt16BE(0)
  const shownValue = value === null ? null : { version, data: shown(decodeVersioned(kind.value, value), version) }
  return JSON.stringify({ key: { type, data: shown(keyData, 0) }, value: shownValue })
}

/** Keeps the fields that exist in `version` and encodes bytes as base64. */
function shown(data: unknown, version: number): unknown {
  if (Buffer.isBuffer(data)) return data.toString('base64')
  if (Array.isArray(data)) return data.map((element) => shown(element, version))
  if (typeof data !== 'object' || data === null) return data
  return Object.fromEntries(
    Object.entries(data).flatMap(([name, field]: [string, unknown]) => {
      const [first, last] = FIELD_VERSIONS[name] ?? [0, Infinity]
      const isOmitted = name === 'unknownTags' || (name in OMITTED_DEFAULTS && OMITTED_DEFAULTS[name] === field)
      return version < first || version > last || isOmitted ? [] : [[name, shown(field, version)]]
    }),
  )
}
