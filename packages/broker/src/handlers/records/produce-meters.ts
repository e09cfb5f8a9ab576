/** Counts Produce requests in the topic metrics. */
import { batchRecordCount, ErrorCode } from '@kavka/protocol'
import type { AppendEntry, AppendResult } from '@kavka/replication'
import { expectedOfAppends } from '../../meters/expected-errors.ts'
import type { TopicMeters } from '../../meters/topic-meters.ts'
import type { ProduceState } from './produce-state.ts'

export function countAttempts(produce: ProduceState): void {
  const { topicMeters } = produce.services
  for (const topic of produce.request.topicData) {
    const found = produce.find(topic)
    if (found === undefined || topic.partitionData.length === 0) continue
    topicMeters.of(found.name).produceRequests.add(topic.partitionData.length)
    topicMeters.all.produceRequests.add(topic.partitionData.length)
  }
}

/** The entries of a topic are adjacent, so its meters are updated once. */
export function countResults(
  meters: TopicMeters,
  entries: readonly AppendEntry[],
  results: readonly AppendResult[],
): void {
  let count = 0
  let bytes = 0
  for (let index = 0; index < results.length; index++) {
    const entry = entries[index]!
    const { errorCode } = results[index]!
    if (errorCode === ErrorCode.NONE) {
      const records = batchRecordCount(entry.records, 0)
      count += records
      bytes += entry.records.length
      meters.surveyProduced(entry.topicPartition, records, entry.records.length)
    } else {
      countFailure(meters, entry, errorCode)
    }
    const { topic } = entry.topicPartition
    if (bytes === 0 || (index + 1 < results.length && entries[index + 1]!.topicPartition.topic === topic)) continue
    const meter = meters.known(topic)
    meter?.messagesIn.add(count)
    meter?.bytesIn.add(bytes)
    meters.all.messagesIn.add(count)
    meters.all.bytesIn.add(bytes)
    count = bytes = 0
  }
}

export function countFailure(meters: TopicMeters, { topicPartition, records }: AppendEntry, errorCode: number): void {
  const meter = meters.known(topicPartition.topic)
  if (!expectedOfAppends.has(errorCode)) {
    meter?.failedProduceRequests.add()
    meters.all.failedProduceRequests.add()
  }
  if (errorCode !== ErrorCode.MESSAGE_TOO_LARGE && errorCode !== ErrorCode.RECORD_LIST_TOO_LARGE) return
  meter?.bytesRejected.add(records.length)
  meters.all.bytesRejected.add(records.length)
}
