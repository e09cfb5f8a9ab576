import * as z from 'zod'
import { completeness } from './completeness.ts'
import {
  authorizedOperations,
  configChanges,
  configList,
  count,
  done,
  int32,
  offset,
  position,
  resourceName,
} from './fields.ts'

export const topicParams = z.object({ topic: resourceName })

const remoteBytes = count.optional().describe('The size in the bucket; absent unless the topic is tiered')

const topicSummary = z.object({
  name: z.string(),
  internal: z.boolean(),
  link: z.string().optional().describe('The cluster link that makes the topic read-only; absent for other topics'),
  partitions: z.number(),
  replicationFactor: z.number(),
  offlinePartitions: z.number(),
  underReplicatedPartitions: z.number(),
  /** Of the leader replicas. */
  sizeBytes: count,
  remoteBytes,
  /** End offsets minus start offsets. */
  records: count,
  recordsInPerSec: count,
  bytesInPerSec: count,
  lastRecordMs: count,
  isLagUnknown: z.boolean().describe('A coordinator or a leader did not answer, so the lag is null'),
  /** The largest lag of a group on this topic. */
  lag: count,
})

const partition = z.object({
  partition: z.number(),
  leader: count,
  replicas: z.array(z.number()),
  isr: z.array(z.number()),
  startOffset: count,
  endOffset: count,
  sizeBytes: count,
  remoteBytes,
})

const unresponsiveBrokers = z.array(z.number()).describe('The records, sizes and groups of these brokers are missing')
const topicList = z.object({ topics: z.array(topicSummary), unresponsiveBrokers })
const topicDetail = topicSummary.extend({
  partitionDetails: z.array(partition),
  unresponsiveBrokers,
  authorizedOperations,
})
const topicGroups = z.object({
  groups: z.array(
    z.object({
      id: z.string(),
      type: z.string(),
      state: z.string(),
      lag: count,
      uncommittedPartitions: z.number().describe('They make the lag a lower bound'),
    }),
  ),
  ...completeness.shape,
})
const topicProducers = z.object({
  producers: z.array(
    z.object({
      partition: z.number(),
      producerId: z.string(),
      producerEpoch: z.number(),
      lastSequence: z.number(),
      lastTimestampMs: count,
      transactionStartOffset: count,
    }),
  ),
  incomplete: z.boolean().describe('The leader of a partition did not respond'),
})
const newTopic = z.object({
  name: resourceName,
  partitions: int32.min(1).optional(),
  replicationFactor: z.int().min(1).max(32_767).optional(),
  configs: z.record(resourceName, z.string()).optional(),
})
const newPartitions = z.object({ add: int32.min(1) })
const recordDeletion = z.object({
  before: z.union([position, z.array(z.object({ partition: int32, offset })).min(1)]),
  partitions: z.array(int32).min(1).optional(),
})
const deletedRecords = z.object({ partitions: z.array(z.object({ partition: z.number(), startOffset: z.number() })) })

const params = topicParams
export const listTopics = { method: 'GET', path: '/topics', summary: 'List topics', response: topicList } as const
export const createTopic = {
  method: 'POST',
  path: '/topics',
  summary: 'Create a topic',
  body: newTopic,
  response: done,
  status: 201,
} as const
export const getTopic = {
  method: 'GET',
  path: '/topics/:topic',
  summary: 'Describe a topic',
  params,
  response: topicDetail,
} as const
export const deleteTopic = {
  method: 'DELETE',
  path: '/topics/:topic',
  summary: 'Delete a topic',
  params,
  response: done,
} as const
export const getTopicConfigs = {
  method: 'GET',
  path: '/topics/:topic/configs',
  summary: 'List the settings of a topic',
  params,
  response: configList,
} as const
export const alterTopicConfigs = {
  method: 'PATCH',
  path: '/topics/:topic/configs',
  summary: 'Change settings of a topic',
  params,
  body: configChanges,
  response: done,
} as const
export const getTopicGroups = {
  method: 'GET',
  path: '/topics/:topic/groups',
  summary: 'List the groups that consume a topic',
  params,
  response: topicGroups,
} as const
export const getTopicProducers = {
  method: 'GET',
  path: '/topics/:topic/producers',
  summary: 'List the idempotent and transactional producers of a topic',
  params,
  response: topicProducers,
} as const
export const addPartitions = {
  method: 'POST',
  path: '/topics/:topic/partitions',
  summary: 'Add partitions',
  params,
  body: newPartitions,
  response: done,
} as const
export const deleteRecords = {
  method: 'POST',
  path: '/topics/:topic/delete-records',
  summary: 'Delete the records before a position',
  params,
  body: recordDeletion,
  response: deletedRecords,
} as const

export type TopicSummary = z.infer<typeof topicSummary>
export type TopicList = z.infer<typeof topicList>
export type TopicDetail = z.infer<typeof topicDetail>
export type TopicGroups = z.infer<typeof topicGroups>
export type TopicProducers = z.infer<typeof topicProducers>
export type NewTopic = z.infer<typeof newTopic>
export type NewPartitions = z.infer<typeof newPartitions>
export type RecordDeletion = z.infer<typeof recordDeletion>
