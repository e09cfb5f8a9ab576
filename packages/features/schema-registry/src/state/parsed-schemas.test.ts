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
  const submit = (schema: object, references: Submission['references'] = [], isStored = false) =>
    complete(cache.submitted({ schemaType: 'JSON', schema: JSON.stringify(schema), references }, '.', { isStored }))
  return { registry, add, parsed, submit }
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

test('only the last submissions are kept', () => {
  const { submit } = cacheOfRegistry()
  const first = submit({})
  expect(submit({})).toBe(first)
  for (let maximum = 0; maximum < 8; maximum++) submit({ maximum })
  expect(submit({})).not.toBe(first)
})

test('a submission that passed as a stored schema is still rejected as a new one', () => {
  const { submit } = cacheOfRegistry()
  expect(submit({ minLength: -1 }, [], true).ok).toBe(true)
  expect(submit({ minLength: -1 }).ok).toBe(false)
})

test('a submission is parsed again after its reference was replaced', () => {
  const { registry, add, submit } = cacheOfRegistry()
  const accepts = (json: string): boolean => {
    const parsed = submit({ $ref: 'id' }, [{ name: 'id', subject: 'id', version: 1 }])
    return parsed.ok && parsed.value.encode(json).ok
  }
  add('id', { type: 'string' })
  expect([accepts('"a"'), accepts('1')]).toEqual([true, false])
  for (const permanent of [false, true]) registry.run('deleteSubject', { subject: 'id', permanent })
  add('id', { type: 'integer' })
  expect([accepts('"a"'), accepts('1')]).toEqual([false, true])
})

test('large submissions do not evict a stored schema', () => {
  const { add, parsed, submit } = cacheOfRegistry()
  const first = add('first', {})
  for (let index = 0; index < 10; index++) submit({ description: String(index).repeat(20_000) })
  expect(parsed('first')).toBe(first)
})
