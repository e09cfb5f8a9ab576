import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { declarationIn, loadDeclaration } from './load.ts'

const load = (text: string) => declarationIn([['a.yaml', text]])

test('names and values stay the text that was written', () => {
  const { topics, users } = load('topics:\n  no:\n  1.10:\n  007:\n  null:\nusers:\n  on: {produces: [1e3, 0x1F]}\n')
  expect(topics.map(({ name }) => name)).toEqual(['no', '1.10', '007', 'null'])
  expect(new Set(users[0]!.acls.map(({ resourceName }) => resourceName))).toEqual(new Set(['1e3', '0x1F']))
})

test('units, lists, anchors and merge keys are expanded', () => {
  const { topics } = load(`topics:
  a: &base
    partitions: 2
    config: {retention.ms: 1h, segment.bytes: 1 GiB, cleanup.policy: [compact, delete]}
  b: {partitions: 3, <<: *base}`)
  expect(topics.map(({ partitions }) => partitions?.count)).toEqual([2, 3])
  expect(topics[1]!.config.map(({ value }) => value)).toEqual(['3600000', '1073741824', 'compact,delete'])
})

test.each([
  ['topics:\n  a:\n    partitons: 3', 'a.yaml:3: topics.a.partitons: unknown key. Did you mean partitions?'],
  ['topics:\n  a:\n    retention.ms: 3d', 'a.yaml:3: topics.a.retention.ms: unknown key. Did you mean config?'],
  ['# nothing\n', 'a.yaml: the file is empty'],
  ['topic:\n  a:', 'a.yaml:1: topic: unknown key. Did you mean topics?'],
  ['topics:\n  a:\n    partitions: 010', 'a.yaml:3: topics.a.partitions: expected a whole number'],
  ['topics:\n  a:\n    partitions:', 'a.yaml:3: topics.a.partitions: the value is missing'],
  ['topics:\n  a:\n    delete: no', "a.yaml:3: topics.a.delete: invalid value 'no'"],
  ['topics:\n  a:\n    config: {retention.ms: 3 days}', "topics.a.config.retention.ms: invalid duration '3 days'"],
  ['topics:\n  a:\n  a:', 'a.yaml:3: topics.a: duplicate key; the first is at a.yaml:2'],
  ['topics:\n  a.b:\n  a_b:', 'collides with a.yaml:2'],
  ['topics:\n  - a', 'a.yaml:1: topics: expected lines of the form'],
  ['topics:\n\ta:', 'a.yaml:2: invalid YAML'],
  ['topics:\n  a: *b', 'the anchor &b is not defined'],
  ['topics:\n  a: &a {<<: *a}', '<< needs an alias of another mapping'],
  ['users:\n  a:\n    groups: b, c', 'a.yaml:3: users.a.groups: write several values as a list'],
  ['users:\n  a:\n    produces: *', 'Write the wildcard in quotes'],
  ['users:\n  a:\n    acls: [{allow: raed, topic: b}]', 'Did you mean read?'],
  ['users:\n  a:\n    acls: [{allow: read, topic: b, host: }]', 'host is empty'],
  ['users:\n  a:\n  User:a:', 'a.yaml:3: users.User:a: it is already declared at a.yaml:2'],
  ['users:\n  a:\nquotas:\n  - {user: a, producer_byte_rate: 1}', 'these quotas belong to a.yaml:2'],
  ['topics:\n  dlq.a: {delete: true}\nqueues:\n  q: {deadLetterTopic: dlq.a}', 'dead-letter topic is deleted'],
])('%j is rejected', (text, message) => {
  expect(() => load(text)).toThrow(message)
})

test('an error does not repeat a password', () => {
  expect(() => load('users:\n  a:\n    password: hunter2')).toThrow(/^(?!.*hunter2).*does not belong in this file/)
})

test('a directory is read with its subdirectories, and a resource has one declaration', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-apply-'))
  for (const name of ['team', '..data']) {
    mkdirSync(join(directory.path, name))
    writeFileSync(join(directory.path, name, 'b.yml'), 'topics: {b: }\nusers: {b: {password: {file: b.txt}}}')
  }
  writeFileSync(join(directory.path, 'team/b.txt'), 'secret\r\n')
  const { topics, users } = loadDeclaration([directory.path, join(directory.path, 'team/b.yml')])
  expect([topics.length, users[0]!.password]).toMatchObject([1, { value: 'secret' }])
  writeFileSync(join(directory.path, 'a.yaml'), 'topics: {b: }')
  expect(() => loadDeclaration([directory.path])).toThrow(/b\.yml:1: topics\.b: it is already declared at .*a\.yaml:1/)
})
