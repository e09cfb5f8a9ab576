import { complete } from '@kavka/schemas'
import type { Submission } from '../decisions/command.ts'
import { MemoryRegistry } from '../testing/memory-registry.ts'
import { ParsedSchemas } from './parsed-schemas.ts'

/** The cache may use 1 MiB. */
const HEAP_BYTES = 8 * 2 ** 20

function cacheOfRegistry() {
  const registry = new MemoryRegistry()
  const { state } = registry.contents
  const cache = new ParsedSchemas(state, HEAP_BYTES)
  const parsed = (subject: string) => complete(cache.stored(state.version(subject, 1)!))
  const add = (subject: string, schema: object, references: Submission['references'] = []) => {
    expect(registry.register(subject, JSON.stringify(schema), { schemaType: 'JSON', references })).toMatch('/')
    return parsed(subject)
  }
  return { add, parsed }
}

test.each([
  ['many small schemas', 250, (index: number) => ({ maximum: index })],
  ['short patterns that expand', 4, (index: number) => ({ pattern: `^[a-z]{1,1000}${index}$` })],
  ['long schemas', 4, (index: number) => ({ description: String(index).repeat(8_000) })],
])('%s evict the oldest parsed schema', (_, count, schemaOf) => {
  const { add, parsed } = cacheOfRegistry()
  const first = add('first', {})
  expect(parsed('first')).toBe(first)
  for (let index = 0; index < count; index++) add(`subject-${index}`, schemaOf(index))
  expect(parsed('first')).not.toBe(first)
})

test('an evicted schema counts while a cached schema references it', () => {
  const { add, parsed } = cacheOfRegistry()
  add('large', { description: 'd'.repeat(15_000) })
  const referrer = add('referrer', { $ref: 'large' }, [{ name: 'large', subject: 'large', version: 1 }])
  add('medium', { description: 'd'.repeat(3_000) })
  const last = add('last', {})
  expect(parsed('last')).toBe(last)
  expect(parsed('referrer')).not.toBe(referrer)
})
