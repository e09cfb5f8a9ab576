/**
 * Intentional differences from Apache Kafka, with reasons. The golden tests read their exceptions from this file. It
 * also lists differences that no golden case covers.
 */

interface CorruptDeparture {
  readonly ours: { readonly ok: string } | { readonly errorCode: number }
  readonly reason: string
}

/** Keyed by `case layer` of corrupt-batches.jsonl. Empty, because every layer returns the same result as Kafka. */
export const CORRUPT_DEPARTURES: ReadonlyMap<string, CorruptDeparture> = new Map<string, CorruptDeparture>([])

// Message decoding differs in five ways, each covered by a test:
// - An int64 beyond the safe integers is a DecodeError, because silent rounding would be worse than a closed
//   connection. Timestamps in ListOffsets and OffsetCommit are clamped to the largest safe integer instead.
// - A known tagged field must fill its declared size, and an unknown tag must not repeat. Kafka continues at the wrong
//   position. Correctly encoded messages are unaffected.
// - A struct has at most 64 unknown tagged fields and 128 KiB of them, and a frame at most 4 million array elements.
//   These limits bound what one frame can make the decoder allocate.
// - Lengths and counts below -1 are errors. Kafka treats them as null, but no encoder writes them.
// - The default of FetchRequest.highWatermark, 2^63 - 1, is the double 2^63. It is used only in comparisons. An
//   explicit value would be rejected as unsafe, but Kafka never writes a default.

/** API versions added in Kafka 4.4. The golden messages come from Kafka 4.3. */
export const LATER_VERSIONS: ReadonlyMap<string, number> = new Map([
  ['ApiVersions', 5],
  ['DeleteGroups', 3],
  ['StreamsGroupDescribe', 1],
  ['StreamsGroupHeartbeat', 1],
  ['StreamsGroupTopologyDescriptionUpdate', 0],
  ['TxnOffsetCommit', 6],
  ['UnregisterController', 0],
])
