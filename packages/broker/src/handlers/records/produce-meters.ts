/** Counts Produce requests in the topic metrics. */
import { batchRecordCount, ErrorCode } from '@kavka/protocol'
import type { AppendEntry } from '@kavka/replication'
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

export function countAppend(meters: TopicMeters, { topicPartition, records }: AppendEntry): void {
  const count = batchRecordCount(records, 0)
  const meter = meters.known(topicPartition.topic)
  meter?.messagesIn.add(count)
  meter?.bytesIn.add(records.length)
  meters.all.messagesIn.add(count)
  meters.all.bytesIn.add(records.length)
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
