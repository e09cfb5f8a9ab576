import * as z from 'zod'

/** Like Confluent's services, accepts numbers and booleans in quotes, as shell templates and PHP send them. */
export function quotable<Value>(schema: z.ZodType<Value>): z.ZodType<Value> {
  return z.preprocess((value) => {
    const text = typeof value === 'string' ? value.trim().toLowerCase() : ''
    return /^[+-]?\d+$/.test(text) ? Number(text) : text === 'true' || text === 'false' ? text === 'true' : value
  }, schema)
}
