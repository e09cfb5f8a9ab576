import * as z from 'zod'
import { LAG_CAUSES } from '@kavka/protocol'
import { completeness } from './completeness.ts'
import {
  authorizedOperations,
  configChanges,
  configList,
  count,
  done,
  offset,
  position,
  resourceName,
  topicPartition,
} from './fields.ts'
import { topicParams } from './topics.ts'

const diagnosis = z.object({
  cause: z.enum(LAG_CAUSES).describe('unknown if the group lags and the evidence does not show why'),
  summary: z.string(),
  advice: z.string(),
  evidence: z.array(z.string()),
  transactionalId: z.string().nullable().describe('The open transaction that blocks the group'),
  partitions: z.array(topicPartition),
})

const groupSummary = z.object({
  id: z.string(),
  /** classic, consumer, share or streams. */
  type: z.string(),
  state: z.string(),
  memberCount: z.number(),
  topics: z.array(z.string()),
  lag: count,
  /** The age of the oldest record that the group has not consumed. */
  lagSeconds: count,
  uncommittedPartitions: z.number().describe('Partitions without a committed offset; they make the lag a lower bound'),
  trend: z.enum(['growing', 'shrinking', 'steady']).nullable(),
  /** Null if the group keeps up. */
  diagnosis: diagnosis.nullable(),
})

const taskIds = z.array(z.string())

const groupDetail = groupSummary.extend({
  authorizedOperations,
  coordinator: z.number(),
  assignor: z.string().nullable(),
  consumedPerSec: count,
  producedPerSec: count,
  history: z.array(z.object({ timeMs: z.number(), lag: z.number() })),
  members: z.array(
    z.object({
      id: z.string(),
      instanceId: z.string().nullable(),
      clientId: z.string(),
      host: z.string(),
      assignment: z.array(topicPartition),
      /** Streams groups only. A task ID is the subtopology and the partition, such as `0_3`. */
      tasks: z.object({ active: taskIds, standby: taskIds, warmup: taskIds }).optional(),
    }),
  ),
  partitions: z.array(
    topicPartition.extend({
      /** For a share group, the share-partition start offset. */
      committedOffset: count,
      endOffset: count,
      lag: count,
      lagSeconds: count,
      memberId: z.string().nullable(),
      /** Share groups only. */
      inFlight: count,
    }),
  ),
  /** Newest first. */
  rebalances: z.array(
    z.object({
      startedAtMs: z.number(),
      durationMs: count,
      epoch: z.number(),
      reason: z.string(),
      description: z.string(),
      clientId: z.string().nullable(),
    }),
  ),
  /**
   * Set only for share groups. The records of this topic are read like those of any topic. Their header names start
   * with `__dlq.errors.`.
   */
  deadLetterTopic: z.string().nullable(),
})

const groupList = z.object({ groups: z.array(groupSummary), ...completeness.shape })
const offsetReset = z.object({
  to: position,
  topics: z.array(resourceName).min(1).optional(),
  offsets: z.array(topicPartition.extend({ offset })).optional().describe('Pinned by a dry run'),
  rewindOnly: z.boolean().optional().describe('Keep the offsets that would move forward'),
  allowSkip: z.boolean().optional().describe('Let a time or -N skip unread records'),
  allowPastEnd: z.boolean().optional().describe('Use the end of a partition that is shorter than the offset'),
  force: z.boolean().optional().describe('Rewind a streams application that has state'),
})
const resetPlan = z.object({
  partitions: z.array(topicPartition.extend({ before: count, after: z.number(), lagAfter: z.number() })),
})
const redrive = z.object({
  group: resourceName.optional().describe('Send only the records of this share group'),
  allGroups: z.boolean().optional().describe('Send the records of every group'),
  until: z.array(offset).readonly().optional().describe('Pinned by a dry run: the end offset of each partition'),
  to: resourceName.optional(),
  limit: z.int().min(1).optional(),
  again: z.boolean().optional(),
  skipRejected: z.boolean().optional(),
})
const redriven = z.object({ sent: z.number(), skipped: z.number(), rejected: z.number() })

const params = z.object({ group: resourceName })
export const listGroups = {
  method: 'GET',
  path: '/groups',
  summary: 'List groups of every type',
  response: groupList,
} as const
export const getGroup = {
  method: 'GET',
  path: '/groups/:group',
  summary: 'Describe a group and diagnose its lag',
  params,
  response: groupDetail,
} as const
export const deleteGroup = {
  method: 'DELETE',
  path: '/groups/:group',
  summary: 'Delete an empty group',
  params,
  response: done,
} as const
export const getGroupConfigs = {
  method: 'GET',
  path: '/groups/:group/configs',
  summary: 'List the settings of a group',
  params,
  response: configList,
} as const
export const alterGroupConfigs = {
  method: 'PATCH',
  path: '/groups/:group/configs',
  summary: 'Change settings of a group',
  params,
  body: configChanges,
  response: done,
} as const
export const previewOffsetReset = {
  method: 'POST',
  path: '/groups/:group/reset-offsets/preview',
  summary: 'Preview an offset reset',
  params,
  body: offsetReset,
  response: resetPlan,
  writes: false,
} as const
export const resetOffsets = {
  method: 'POST',
  path: '/groups/:group/reset-offsets',
  summary: 'Reset the offsets of an empty group',
  params,
  body: offsetReset,
  response: resetPlan,
} as const
export const redriveTopic = {
  method: 'POST',
  path: '/topics/:topic/redrive',
  summary: 'Send the records of a dead-letter queue back to their topics',
  params: topicParams,
  body: redrive,
  response: redriven,
} as const

export type Diagnosis = z.infer<typeof diagnosis>
export type GroupSummary = z.infer<typeof groupSummary>
export type GroupList = z.infer<typeof groupList>
export type GroupDetail = z.infer<typeof groupDetail>
export type OffsetReset = z.infer<typeof offsetReset>
export type ResetPlan = z.infer<typeof resetPlan>
export type Redrive = z.infer<typeof redrive>
export type Redriven = z.infer<typeof redriven>
