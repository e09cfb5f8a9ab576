import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readConnector } from './connector-file.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-connector-'))
afterAll(() => rmSync(directory, { recursive: true }))

function saved(text: string, encoding: BufferEncoding = 'utf8'): string {
  const file = join(directory, 'connector.json')
  writeFileSync(file, text, encoding)
  return file
}

test.each(['utf8', 'utf16le'] as const)('turns the topic lists of a %s file into patterns', (encoding) => {
  const config = { 'source.cluster.alias': 'kavka', topics: ' orders , jobs.*', 'topics.exclude': '' }
  expect(readConnector(saved(`\uFEFF${JSON.stringify({ config })}\r\n`, encoding))).toEqual({
    alias: 'kavka',
    topicPattern: 'orders|jobs.*',
    excludePattern: '',
  })
})

test.each([
  ['null', 'lacks the string "source.cluster.alias" in "config"'],
  ['{"config": {"source.cluster.alias": "kavka", "topics": ["orders"]}}', 'lacks the string "topics" in "config"'],
  ['{"password": secret}', /connector\.json: it is not valid JSON$/],
])('rejects %s', (text, message) => {
  expect(() => readConnector(saved(text))).toThrow(message)
})
