/** The sizes of tiered topics. They are unknown with Apache Kafka, or without Describe on the cluster. */
import { nullIfFailed } from '@kavka/client'
import type { KafkaClient, TopicView } from '@kavka/client'
import { brokerReport, numbered } from '@kavka/operations'
import { reportIn, reportRequest } from '@kavka/protocol'
import { warnOnce } from '../../session/warn-once.ts'

/** Returns the bytes in the bucket for each partition, by topic. Topics without a tier are absent. */
export async function remoteSizes(client: KafkaClient, topic: string | null): Promise<Map<string, readonly number[]>> {
  const response = await client.toAnyBroker('DescribeReport', reportRequest('tiers', topic)).catch(nullIfFailed)
  return new Map(reportIn('tiers', response))
}

/** Returns the size of the leader replicas, by topic. A topic is absent unless all its leaders report. */
export async function localSizes(client: KafkaClient, views: readonly TopicView[]): Promise<Map<string, number>> {
  const all = new Set(views.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId)))
  const leaders = [...all].filter((id) => id >= 0).toSorted((a, b) => a - b)
  const reports = await Promise.all(leaders.map((id) => brokerReport(client, id, 'topics', null).catch(nullIfFailed)))
  const silent = leaders.filter((_, index) => reports[index] === null)
  if (silent.length > 0) warnOnce(`${numbered('broker', silent)} did not respond, so some sizes are unknown`)
  const sums = new Map<string, readonly [sizeBytes: number, partitions: number]>()
  for (const [topic, , sizeBytes, , count] of reports.flatMap((report) => report ?? [])) {
    const [bytes, partitions] = sums.get(topic) ?? [0, 0]
    if (sizeBytes !== null) sums.set(topic, [bytes + sizeBytes, partitions + count])
  }
  const complete = views.filter(({ name, partitions }) => sums.get(name)?.[1] === partitions.length)
  return new Map(complete.map(({ name }) => [name, sums.get(name)![0]]))
}
