import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readConnector, selectionObstacles } from './connector-file.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-connector-'))
afterAll(() => rmSync(directory, { recursive: true }))

function saved(text: string, encoding: BufferEncoding = 'utf8'): string {
  const file = join(directory, 'connector.json')
  writeFileSync(file, text, encoding)
  return file
}

test.each(['utf8', 'utf16le'] as const)('turns the topic lists of a %s file into patterns', (encoding) => {
  const config = {
    'source.cluster.alias': 'kavka',
    'target.cluster.alias': 'kafka',
    topics: ' orders , jobs.*',
    'topics.exclude': '',
  }
  expect(readConnector(saved(`\uFEFF${JSON.stringify({ config })}\r\n`, encoding))).toEqual({
    alias: 'kavka',
    topics: null,
    topicPattern: 'orders|jobs.*',
    excludePattern: '',
    targetAlias: 'kafka',
  })
})

test.each([
  ['null', 'lacks the string "source.cluster.alias" in "config"'],
  ['{"config": {"source.cluster.alias": "kavka", "topics": ["orders"]}}', 'lacks the string "topics" in "config"'],
  ['{"password": secret}', /connector\.json: it is not valid JSON$/],
])('rejects %s', (text, message) => {
  expect(() => readConnector(saved(text))).toThrow(message)
})

test.each([
  ['east.checkpoints.internal', true],
  ['payments.eu.old.app-heartbeats', true],
  ['payments.heartbeats', false],
  ['old.payments.internal', false],
])('knows whether MirrorMaker skips %s', (topic, expected) => {
  expect(obstaclesOf('.*', [topic]).join().includes('MirrorMaker skips')).toBe(expected)
})

test.each([
  ['orders, eu[.]jobs,', []],
  [String.raw`orders|eu\.jobs`, []],
  ['orders,eu.jobs', ['"topics": "eu[.]jobs,orders"']],
  ['.*', ['"topics": "eu[.]jobs,orders"']],
  ['orders,eu[.]jobs,later', ['Topic later ']],
])('the list %s may select no later topic', (topics, texts) => {
  expect(obstaclesOf(topics, ['orders', 'eu.jobs'])).toEqual(
    texts.map((text): unknown => expect.stringContaining(text)),
  )
})

function obstaclesOf(topics: string, selected: readonly string[]): string[] {
  const config = { 'source.cluster.alias': 'kavka', 'target.cluster.alias': 'old', topics, 'topics.exclude': '' }
  return selectionObstacles(readConnector(saved(JSON.stringify({ config }))), selected)
}
