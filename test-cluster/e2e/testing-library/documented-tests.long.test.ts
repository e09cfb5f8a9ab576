/** Runs the example tests from the user documentation, unchanged, against the package. */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

const DOCS = join(__dirname, '../../../docs')
const EXAMPLE = join(DOCS, 'examples/testing/five.test.mjs')

test('the five tests pass', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['--test', '--test-reporter=tap', EXAMPLE])
  expect(stdout).toContain('# pass 5\n')
}, 120_000)

test('the documentation shows the same code', () => {
  const example = readFileSync(EXAMPLE, 'utf8')
  const page = readFileSync(join(DOCS, 'use/testing-with-kavka.md'), 'utf8')
  const shown = page
    .slice(page.indexOf('## Example tests'), page.indexOf('## Time'))
    .match(/(?<=```js\n)[^`]*(?:`(?!``)[^`]*)*(?=```)/g)!
  expect(shown).toHaveLength(2)
  expect(shown.map((code) => example.includes(code))).toEqual(shown.map(() => true))
})
