/**
 * Users find the troubleshooting page by searching for an error message, so the messages on the page must match the
 * code. Each line of a `text` block on the page is a Kavka message, with `…` for its variable parts. So is each code
 * span in a table column with the title "message".
 */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ErrorCode } from '@kavka/protocol'

const ROOT = join(__dirname, '../..')
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8')

const page = read('docs/diagnose/troubleshooting.md')
const messageCells = page
  .match(/^\| message \|.*\n(\|.*\n)+/gm)!
  .flatMap((table) => table.trim().split('\n').slice(2))
  .map((row) => row.split('|')[1]!)
const sources = globSync('packages/{*,features/*,libraries/*}/src/**/*.ts', { cwd: ROOT })
  .filter((path) => !path.endsWith('.test.ts'))
  .map((path) => codeOf(read(path)))

/** Removes comments, and joins string literals that are concatenated across lines. */
function codeOf(source: string): string {
  return source.replaceAll(/^\s*(\/\/|\/?\*).*$/gm, '').replaceAll(/['`] \+\s+['`]/g, '')
}

/** Matches the fixed parts of a message in order, on one line of code. */
function patternOf(message: string): RegExp {
  const parts = message.split('…').filter((part) => part !== '')
  return new RegExp(parts.map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('.+'))
}

test('every message on the troubleshooting page occurs in the sources', () => {
  const inBlocks = Array.from(page.matchAll(/^```text\n(.*?)\n```$/gms)).flatMap(([, block]) => block!.split('\n'))
  const messages = [...inBlocks, ...messageCells.flatMap((cell) => cell.split('`').filter((_, i) => i % 2 === 1))]
  const missing = messages.filter((message) => {
    const pattern = patternOf(message)
    return !sources.some((source) => pattern.test(source))
  })
  expect(messages.length).toBeGreaterThan(0)
  expect(missing).toEqual([])
})

test('every error code in a heading or beside a message is a Kafka error or an error of the HTTP API', () => {
  const titles = [...page.match(/^### .*$/gm)!, ...messageCells]
  const codes = titles.flatMap((title) => title.match(/\b[A-Z]+(_[A-Z]+)+\b/g) ?? [])
  const unknown = codes.filter((code) => !(code in ErrorCode) && !sources.some((text) => text.includes(`'${code}'`)))
  expect(codes.length).toBeGreaterThan(0)
  expect(unknown).toEqual([])
})
