import { TOP_ORDERS } from '@kavka/operations'
import * as z from 'zod'

const bytes = { bytesInPerSecond: z.number(), bytesOutPerSecond: z.number() }
const user = z.object({ user: z.string(), requestsPerSecond: z.number(), ...bytes })
const topic = z.object({ topic: z.string(), recordsInPerSecond: z.number(), ...bytes })

const top = z.object({
  clients: z
    .array(user.extend({ clientId: z.string(), host: z.string() }))
    .readonly()
    .nullable()
    .describe('Null, like users, without Describe on the cluster'),
  users: z.array(user).readonly().nullable(),
  topics: z.array(topic).readonly(),
  partitions: z.array(topic.extend({ partition: z.number() })).readonly(),
  brokers: z.array(z.number()).readonly().describe('The brokers whose traffic is included'),
  missingBrokers: z.array(z.object({ broker: z.number(), reason: z.string() })).readonly(),
})

export const getTop = {
  method: 'GET',
  path: '/top',
  summary: 'Measure the busiest clients, users, topics and partitions',
  query: z.object({
    limit: z.coerce.number().int().min(1).max(1_000).default(10),
    sort: z.enum(TOP_ORDERS).default('load'),
  }),
  response: top,
} as const

export type Top = z.infer<typeof top>
