/** Fields that several resources share. Times are milliseconds since the epoch. Null means unknown or not permitted. */
import * as z from 'zod'

const INT32_MAX = 2 ** 31 - 1

export const int32 = z.int().min(0).max(INT32_MAX)
export const resourceName = z.string().min(1).max(1_024)
/** Brokers assign offsets below 2^53, so a JSON number holds them exactly. */
export const offset = z.int().min(0)
export const count = z.number().nullable()
export const topicPartition = z.object({ topic: resourceName, partition: int32 })
export const authorizedOperations = z.array(z.string()).describe('The ACL operations that the principal is allowed')
export const done = z.object({ ok: z.literal(true) })

/** `start`, `end`, an offset, `-10` (ten before the end), `@2026-12-31T12:00Z`, `@1700000000000` or `@-2h`. */
export const position = z.string().min(1).max(64).describe('start, end, an offset, -N (N before the end) or @TIME')

export const config = z.object({
  name: z.string(),
  value: z.string().nullable(),
  source: z.enum(['topic', 'broker', 'cluster', 'static', 'default', 'group', 'unknown']),
  readOnly: z.boolean(),
  sensitive: z.boolean(),
  documentation: z.string().nullable(),
})
export const configList = z.object({ configs: z.array(config) })
/** A null value restores the default. */
export const configChanges = z.object({
  configs: z.record(resourceName, z.string().nullable()).describe('Values can have units, such as 7d or 1GiB'),
  force: z.boolean().optional().describe('Store unknown broker settings'),
})

export type Config = z.infer<typeof config>
export type ConfigList = z.infer<typeof configList>
export type ConfigChanges = z.infer<typeof configChanges>
