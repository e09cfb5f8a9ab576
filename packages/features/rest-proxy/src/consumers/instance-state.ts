/** The stored state of a consumer instance, from which any node can resume the instance. Fields may only be added. */
import * as z from 'zod'
import { FORMATS } from '../formats/format.ts'

const partitionSchema = z.object({ topic: z.string(), partition: z.int() })

const settingsSchema = z.object({
  format: z.enum(FORMATS),
  autoOffsetReset: z.enum(['earliest', 'latest', 'none']),
  autoCommit: z.boolean(),
  isolationLevel: z.enum(['read_committed', 'read_uncommitted']),
  fetchMinBytes: z.int().min(0),
  /** The default `timeout` of a poll. */
  timeoutMs: z.int().min(0),
})

const sourceSchema = z.union([
  z.object({ topics: z.array(z.string()).readonly() }),
  z.object({ pattern: z.string() }),
  z.object({ partitions: z.array(partitionSchema).readonly() }),
])

const progressSchema = z.object({
  /** Null before the first subscription or assignment. */
  source: sourceSchema.nullable(),
  /** The group generation in which the instance owned the partitions of `positions`. */
  generation: z.int(),
  /** The HTTP client has processed the records before these offsets. */
  positions: z.array(partitionSchema.extend({ offset: z.int().min(0) })).readonly(),
  /** The name and ID of each topic that `positions` refer to. */
  topicIds: z.array(z.tuple([z.string(), z.string()])).default([]),
})

export const stateSchema = z.object({
  /** The `group.instance.id`. As a static member, the instance changes nodes without a rebalance. */
  memberName: z.string(),
  settings: settingsSchema,
  progress: progressSchema,
  /** The node that runs the instance, or null after that node has shut down. */
  nodeId: z.int().nullable(),
  /** Changes whenever a node resumes the instance, which fences the previous node. */
  lease: z.string(),
  /** Wall clock. Renewed while the instance is in use. */
  usedMs: z.number(),
})

export type InstanceSettings = z.infer<typeof settingsSchema>
export type Source = z.infer<typeof sourceSchema>
export type Progress = z.infer<typeof progressSchema>
export type InstanceState = z.infer<typeof stateSchema>

export const NO_PROGRESS: Progress = { source: null, generation: -1, positions: [], topicIds: [] }

/** The key includes the user, so one user can neither use nor detect the instances of another. */
export function instanceKeyOf(user: string, group: string, name: string): string {
  return JSON.stringify([user, group, name])
}
