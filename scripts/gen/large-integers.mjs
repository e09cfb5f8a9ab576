/** Special encodings for int64 fields that can exceed the safe integers. */

/**
 * Record timestamps may be in nanoseconds, or the maximum int64 if a client means "later than any record". A producer
 * that is redirected from another cluster keeps its ID, which can have any value.
 */
const ROUNDED = new Set([
  'ListOffsetsRequest.Timestamp',
  'ListOffsetsResponse.Timestamp',
  'ProduceResponse.LogAppendTimeMs',
  'DescribeProducersResponse.LastTimestamp',
  'DescribeProducersResponse.ProducerId',
])

/**
 * Durations, which are used in arithmetic, and client-supplied offsets. Clients force a reset with the maximum int64,
 * which is past the end of any log; the largest safe integer has the same effect.
 */
const SATURATED = new Set([
  'OffsetCommitRequest.RetentionTimeMs',
  'OffsetCommitRequest.CommittedOffset',
  'OffsetFetchResponse.CommittedOffset',
  'TxnOffsetCommitRequest.CommittedOffset',
  'FetchRequest.FetchOffset',
  'DeleteRecordsRequest.Offset',
  'StreamsGroupHeartbeatRequest.Offset',
])

/** Returns the Reader and Writer methods for a field that is neither a string nor bytes. */
export function methodsOf(messageName, fieldName, element) {
  const name = `${messageName}.${fieldName}`
  if (ROUNDED.has(name)) return { readMethod: 'roundedInt64', writeMethod: 'roundedInt64' }
  return { readMethod: SATURATED.has(name) ? 'saturatedInt64' : element, writeMethod: element }
}
