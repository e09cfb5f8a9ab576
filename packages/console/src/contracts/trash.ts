import * as z from 'zod'
import { done, resourceName } from './fields.ts'

const trashedTopic = z.object({
  topicId: z.string(),
  name: z.string(),
  deletedAtMs: z.number(),
  expiresAtMs: z.number(),
  partitions: z.number(),
  sizeBytes: z.number().describe('Of all replicas'),
  remoteBytes: z.number().describe('The size in the bucket'),
  incompletePartitions: z.number().describe('Partitions of which no running broker has a complete replica'),
  restore: z.object({ name: z.string(), openTransactions: z.number() }).nullable().describe('The restore in progress'),
  problem: z.string().nullable().describe('The reason why the last restore failed'),
  mayDelete: z.boolean().describe('Whether the principal has Delete on the topic, which restoring and purging need'),
})
const trash = z.object({
  retentionMs: z.number(),
  disabledReason: z.string().nullable().describe('Null if deleted topics enter the trash'),
  topics: z.array(trashedTopic),
})
const topicRestore = z.object({
  name: resourceName.optional().describe('Default: the former name'),
  allowDataLoss: z.boolean().optional().describe('Restore what is left if a partition has no complete replica'),
})
const restoredTopic = z.object({
  name: z.string(),
  status: z.enum(['restored', 'restoring']).describe('A restore that takes longer than 10 s continues in the cluster'),
  warning: z.string().nullable().describe('The reason why records may be missing'),
})

const params = z.object({ id: z.string().regex(/^[\w-]{22}$/, 'Expected a topic ID') })
export const listTrash = { method: 'GET', path: '/trash', summary: 'List deleted topics', response: trash } as const
export const restoreTopic = {
  method: 'POST',
  path: '/trash/:id/restore',
  summary: 'Restore a deleted topic with its records, settings and group offsets',
  params,
  body: topicRestore,
  response: restoredTopic,
} as const
export const purgeTopic = {
  method: 'DELETE',
  path: '/trash/:id',
  summary: 'Erase a deleted topic permanently',
  params,
  response: done,
} as const

export type Trash = z.infer<typeof trash>
export type TrashedTopic = z.infer<typeof trashedTopic>
export type TopicRestore = z.infer<typeof topicRestore>
export type RestoredTopic = z.infer<typeof restoredTopic>
