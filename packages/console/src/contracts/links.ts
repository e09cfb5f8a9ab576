import * as z from 'zod'
import { count, resourceName } from './fields.ts'

const names = z.array(z.string()).readonly()
const progress = {
  partitions: z.number(),
  stoppedPartitions: z.number(),
  lagRecords: count,
  lagMs: count.describe('This cluster has all records that the source had this long ago'),
}

const linkSummary = z.object({
  name: z.string(),
  state: z.enum(['active', 'paused', 'ended']),
  bootstrapServers: z.string(),
  securityProtocol: z.string(),
  sourceClusterId: z.string(),
  ...progress,
  remainingMs: count.describe('Null if the lag is unknown or does not shrink'),
  bytesPerSecond: z.number(),
  throttle: z.number().describe('Bytes per second and broker; 0 is unlimited'),
  problems: names.describe('The errors that the brokers are retrying, failed verifications and late writes'),
  unreachableBrokers: z.array(z.number()).readonly().describe('The running brokers whose progress is missing'),
})
const linkGroup = z.object({
  groupId: z.string(),
  state: z.enum(['behind', 'active', 'ready', 'review', 'moved', 'unknown']),
  hasSourceMembers: z.boolean().nullable().describe('Null if the data from the source is stale'),
  topics: names,
  unlinkedTopics: names,
})
const linkStop = z.object({
  topic: z.string(),
  partitions: z.array(z.number()),
  reason: z.string(),
  message: z.string().describe('The message of the first partition'),
  choices: z.array(z.object({ choice: z.string(), effect: z.string(), command: z.string() })),
})
const linkFinding = z.object({
  code: z.string(),
  level: z.enum(['error', 'warning', 'note']),
  blocks: z.enum(['always', 'unless-accepted', 'never']).describe('Whether the finding prevents a promotion'),
  message: z.string(),
})
const cutoverStep = z.object({
  id: z.string(),
  state: z.enum(['done', 'todo', 'unknown']),
  text: z.string(),
  command: z.string().nullable(),
})
const linkList = z.object({ links: z.array(linkSummary) })
const linkDetail = linkSummary.extend({
  topics: z.array(z.object({ name: z.string(), state: z.enum(['linked', 'promoted', 'failed-over']), ...progress })),
  groups: z.array(linkGroup).readonly(),
  groupsAgeMs: count.describe("The time since the source's groups were read"),
  stops: z.array(linkStop),
  verified: z.string().nullable().describe('The share of the copy that has been compared with the source, such as 42%'),
  findings: z.array(linkFinding),
  checklist: z.array(cutoverStep),
})

export const listLinks = { method: 'GET', path: '/links', summary: 'List cluster links', response: linkList } as const
export const getLink = {
  method: 'GET',
  path: '/links/:link',
  summary: 'Describe a cluster link with its topics, groups, stopped partitions, findings and cutover checklist',
  params: z.object({ link: resourceName }),
  response: linkDetail,
} as const

export type LinkList = z.infer<typeof linkList>
export type LinkSummary = z.infer<typeof linkSummary>
export type LinkDetail = z.infer<typeof linkDetail>
