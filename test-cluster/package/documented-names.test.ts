import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const CHECK = pathToFileURL(join(__dirname, '../../scripts/tidy/documented-names.mjs')).href
const REFERENCES = [
  { path: 'docs/reference/commands.md', text: '### `kavka topic create <name>`\n\n| `--partitions <count>` | |\n' },
  { path: 'docs/reference/configuration.md', text: '| `kavka.http.port` | int |' },
]

/** Runs in a child process, because Jest does not load the ES modules in scripts/. */
function problemsIn(...lines: string[]): string[] {
  const texts = [...REFERENCES, { path: 'README.md', text: lines.join('\n') }]
  const program = `import { checkDocumentedNames } from '${CHECK}'
    console.log(JSON.stringify(checkDocumentedNames(${JSON.stringify(texts)})))`
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' })
  return JSON.parse(output) as string[]
}

test('existing commands, options and settings pass', () => {
  expect(
    problemsIn('$ kavka topic create a --partitions 3 --json | jq --slurp', '`kavka topic` and `kavka.http.port=1`'),
  ).toEqual([])
})

test('an unknown command, option or setting is reported with its line', () => {
  expect(problemsIn('kavka topic make a', 'Run `kavka topic create a --shards 3`.', '`kavka.http.door`')).toEqual([
    'README.md:1: kavka topic make a is not in docs/reference/commands.md',
    'README.md:2: kavka topic create has no option --shards',
    'README.md:3: no setting is named kavka.http.door',
  ])
})
