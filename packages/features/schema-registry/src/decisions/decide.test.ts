import { seededRandom } from '@kavka/kernel'
import { ruleSetSchema } from '../state/data-contract.ts'
import { effectiveConfig, effectiveMode } from '../state/settings.ts'
import { contextOf } from '../state/subject-name.ts'
import { MemoryRegistry } from '../testing/memory-registry.ts'

const record = (...fields: object[]): string => JSON.stringify({ type: 'record', name: 'R', fields })
const documented = (doc: number): string => JSON.stringify({ type: 'record', name: 'R', doc: `${doc}`, fields: [] })

let registry: MemoryRegistry
beforeEach(() => void (registry = new MemoryRegistry()))

function stored(key: object, subject: string, version: number, id: number, more: object = {}): void {
  registry.foreign(
    { ...key, subject, version },
    { subject, version, id, schema: documented(id), deleted: false, ...more },
  )
}

function purge(subject: string): void {
  for (const permanent of [false, true]) expect(registry.run('deleteSubject', { subject, permanent }).ok).toBe(true)
}

test.each([1, 2, 3])('no ID is reused, and compaction changes nothing (seed %i)', (seed) => {
  const random = seededRandom(seed)
  const below = (count: number): number => random.below(count)
  const meanings = new Map<string, string>()
  for (let step = 0; step < 400; step++) {
    const subject = ['a', 'b', ':.c:a'][below(3)]!
    const permanent = below(2) === 0
    const kind = below(10)
    if (kind < 4) {
      const schema = documented(below(12))
      const id = contextOf(subject) + String(registry.register(subject, schema)).split('/')[0]!
      expect(meanings.get(id) ?? schema).toBe(schema)
      meanings.set(id, schema)
    } else if (kind < 7) registry.run('deleteVersion', { subject, version: 1 + below(4), permanent })
    else if (kind < 9) registry.run('deleteSubject', { subject, permanent })
    else {
      const before = registry.listing()
      registry.compact()
      expect(registry.listing()).toEqual(before)
    }
  }
})

test("records have Confluent's format", () => {
  registry.register('a', '"int"')
  registry.run('setConfig', { subject: '', config: { compatibilityLevel: 'FULL' } })
  purge('a')
  expect(registry.log.map(({ key, value }) => `${key} ${value}`)).toEqual([
    '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1} {"subject":"a","version":1,"id":1,"schema":"\\"int\\"","deleted":false}',
    '{"keytype":"CONFIG","subject":null,"magic":0} {"compatibilityLevel":"FULL"}',
    '{"keytype":"DELETE_SUBJECT","subject":"a","magic":0} {"subject":"a","version":1}',
    '{"keytype":"NOOP","subject":"__kavka_highest_id:.","magic":0} {"id":1}',
    '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1} null',
  ])
})

test('a transitive level checks all live versions', () => {
  const versions = [record({ name: 'a', type: 'int' }), record(), record({ name: 'a', type: 'string', default: '' })]
  registry.run('setConfig', { subject: ':.__GLOBAL:', config: { compatibilityLevel: 'BACKWARD_TRANSITIVE' } })
  expect(versions.map((schema) => registry.register('s', schema))).toEqual(['1/1', '2/2', 40901])
  registry.run('deleteVersion', { subject: 's', version: 1, permanent: false })
  expect(registry.register('s', versions[2]!)).toBe('3/3')
  expect(registry.register('s', '{}', { schemaType: 'JSON' })).toBe(40901)
})

test('metadata and rules are part of the identity, and the next version inherits them', () => {
  const ruleSet = ruleSetSchema.parse({
    domainRules: [{ name: 'check', kind: 'CONDITION', type: 'CEL', expr: 'true' }],
  })
  registry.run('setConfig', {
    subject: 's',
    config: { compatibilityGroup: 'major', overrideMetadata: { properties: { team: 'x' } } },
  })
  expect(registry.register('s', '"int"', { metadata: { properties: { major: '1' } }, ruleSet })).toBe('1/1')
  expect(registry.register('s', '"int"')).toBe('1/1')
  expect(registry.register('other', '"int"')).toBe('2/1')
  expect(registry.register('s', '"string"')).toBe(40901)
  expect(registry.register('s', '"string"', { metadata: { properties: { major: '2' } } })).toBe('3/2')
  expect(registry.contents.state.version('s', 2)).toMatchObject({
    metadata: { properties: { major: '2', team: 'x' } },
    ruleSet,
  })
  expect(registry.register('s', '', { metadata: { properties: { major: '2', owner: 'y' } } })).toBe('4/3')
})

test('an import keeps IDs, versions and text, and never overwrites', () => {
  registry.run('setMode', { subject: '', mode: 'IMPORT', force: false })
  expect(registry.register('a', '{ "type": "int" }', { id: 50, version: 7 })).toBe('50/7')
  expect(registry.register('a', '{ "type": "int" }', { id: 50, version: 7 })).toBe('50/7')
  expect(registry.register('b', '"long"', { id: 50 })).toBe(42205)
  expect(registry.register('a', '"long"', { id: 51, version: 7 })).toBe(42205)
  expect(registry.register('a', '"long"')).toBe(42205)
  expect(registry.contents.state.version('a', 7)!.schema).toBe('{ "type": "int" }')
  registry.run('deleteMode', { subject: '', recursive: false })
  expect([registry.register('a', '"int"'), registry.register('a', '"long"')]).toEqual(['50/7', '51/8'])
})

test('READONLY_OVERRIDE overrides the mode of a subject', () => {
  registry.run('setMode', { subject: 's', mode: 'READWRITE', force: false })
  registry.run('setMode', { subject: '', mode: 'READONLY', force: false })
  expect([registry.register('s', '"int"'), registry.register('t', '"int"')]).toEqual(['1/1', 42205])
  registry.run('setMode', { subject: '', mode: 'READONLY_OVERRIDE', force: false })
  expect(effectiveMode(registry.contents.state, 's')).toBe('READONLY_OVERRIDE')
})

describe("another registry's topic", () => {
  test('a hard delete removes every spelling of a key', () => {
    stored({ keytype: 'SCHEMA', magic: 0 }, 'a', 1, 1)
    stored({ magic: 1, keytype: 'SCHEMA' }, 'a', 1, 1)
    registry.foreign({ keytype: 'CONFIG', magic: 0, subject: 'a' }, { compatibilityLevel: 'NONE' })
    purge('a')
    registry.compact()
    expect(registry.listing()).toEqual([])
    expect(effectiveConfig(registry.contents.state, 'a').compatibilityLevel).toBe('BACKWARD')
  })

  test('the IDs of removed and unreadable schemas stay used', () => {
    stored({ keytype: 'SCHEMA' }, 'a', 1, 8)
    registry.foreign({ keytype: 'SCHEMA', subject: 'a', version: 1 }, null)
    registry.foreign({ keytype: 'NOOP', magic: 0 }, null)
    registry.foreign({ keytype: 'ASSOC' }, { anything: true })
    registry.run('setConfig', { subject: '', config: { normalize: true } })
    registry.compact()
    expect(registry.register('b', '"int"')).toBe('9/1')
    stored({ keytype: 'SCHEMA' }, 'c', 1, 20, { schemaType: 'THRIFT' })
    expect(registry.register('d', '"long"')).toBe('21/1')
  })

  test("Karapace's sorted JSON matches the client's text", () => {
    stored({ keytype: 'SCHEMA' }, 'j', 1, 3, { schemaType: 'JSON', schema: '{"properties":{},"type":"object"}' })
    expect(registry.register('j', '{"type": "object", "properties": {}}', { schemaType: 'JSON' })).toBe('3/1')
  })

  test("Redpanda's lost races are ignored, although the copy has other offsets", () => {
    stored({ keytype: 'SCHEMA', seq: 10, node: 0 }, 'a', 1, 1)
    stored({ keytype: 'SCHEMA', seq: 10, node: 1 }, 'b', 1, 1, { schema: '"int"' })
    stored({ keytype: 'SCHEMA', seq: 12, node: 1 }, 'c', 1, 2)
    expect(registry.listing()).toEqual(['a v1 id 1', 'c v1 id 2'])
    purge('c')
    registry.compact()
    expect(registry.listing()).toEqual(['a v1 id 1'])
  })

  test('a Redpanda record that may have lost a race is applied and reported', () => {
    const put = (subject: string, seq: number) =>
      registry.foreign({ keytype: 'SCHEMA', subject, version: 1, seq }, { id: 1, schema: '"int"' })
    expect(put('a', 0)).toBeNull()
    registry.foreign({ keytype: 'NOOP' }, null)
    expect(put('b', 1)).toContain('Redpanda may have ignored it')
    expect(put('c', 3)).toBeNull()
    expect(registry.listing()).toHaveLength(3)
  })

  test("Redpanda's DELETE_SUBJECT has no version, and deletes all earlier versions", () => {
    for (const version of [1, 2]) stored({ keytype: 'SCHEMA' }, 'a', version, version)
    registry.foreign({ keytype: 'DELETE_SUBJECT', subject: 'a', seq: 2, node: 0 }, { subject: 'a' })
    registry.register('a', '"int"')
    registry.compact()
    expect(registry.listing()).toEqual(['a v1 id 1 deleted', 'a v2 id 2 deleted', 'a v3 id 3'])
  })

  test('the first of two schemas keeps their ID, also after a soft delete and compaction', () => {
    stored({ keytype: 'SCHEMA' }, 'a', 1, 1)
    stored({ keytype: 'SCHEMA' }, 'b', 1, 1, { schema: '"int"' })
    registry.run('deleteVersion', { subject: 'a', version: 1, permanent: false })
    registry.compact()
    expect(registry.contents.state.withId('.', 1)[0]!.subject).toBe('a')
    expect(registry.register('b', '"int"')).toBe('2/2')
  })

  test('versions that CLEAR_SUBJECT dropped do not return', () => {
    for (const version of [1, 2]) stored({ keytype: 'SCHEMA' }, 'a', version, version)
    registry.foreign({ keytype: 'DELETE_SUBJECT', subject: 'a', magic: 0 }, { subject: 'a', version: 2 })
    registry.foreign({ keytype: 'CLEAR_SUBJECT', subject: 'a', magic: 0 }, { subject: 'a' })
    expect(registry.register('a', '"int"')).toBe('3/1')
    registry.run('deleteSubject', { subject: 'a', permanent: false })
    registry.compact()
    expect(registry.listing()).toEqual(['a v1 id 3 deleted'])
  })
})

test('a full registry rejects new schemas, and still finds, configures and deletes the others', () => {
  registry.contents = { ...registry.contents, bytesMax: (headroom = 1) => 10_000 * headroom }
  const results = Array.from({ length: 10 }, (_, index) => registry.register(`s${index}`, documented(index)))
  expect([results[0], results[9], registry.register('s0', documented(0))]).toEqual(['1/1', 42205, '1/1'])
  expect(registry.run('setMode', { subject: 's0', mode: 'READWRITE', force: false }).ok).toBe(true)
  for (const subject of registry.contents.state.subjects()) purge(subject)
  expect(registry.contents.state.bytes).toBe(0)
  expect(registry.register('s9', documented(9))).toMatch(/\/1$/)
})
