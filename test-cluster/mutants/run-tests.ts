import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { projectRoot } from './mutant.ts'
import type { Mutant } from './mutant.ts'

/** `not run`: no test has the title, or the test file failed to load. */
type Outcome = 'passed' | 'failed' | 'not run'

interface JestReport {
  readonly testResults: readonly {
    readonly name: string
    readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[]
  }[]
}

const JEST = join(projectRoot, 'node_modules/jest/bin/jest.js')
/** The last option includes the long tests. */
const JEST_OPTIONS = ['--runInBand', '--json', '--forceExit', '--testPathIgnorePatterns=/node_modules/']
/** Ends a mutant that loops forever. */
const RUN_MS_MAX = 600_000

/** Runs the tests that `mutants` name in one Jest process, which loads `sources` instead of the files on disk. */
export function runTests(
  mutants: readonly Mutant[],
  sources: ReadonlyMap<string, string>,
): { readonly outcomes: readonly Outcome[]; readonly output: string } {
  const titles = mutants.map(({ title }) => title.replaceAll(/[^\w ]/g, '\\$&')).join('|')
  const files = new Set(mutants.map(({ test }) => test))
  const { stdout, stderr, error } = spawnSync(
    process.execPath,
    [JEST, ...JEST_OPTIONS, `--testNamePattern=${titles}`, '--runTestsByPath', ...files],
    {
      cwd: projectRoot,
      env: {
        ...process.env,
        NODE_COMPILE_CACHE: join(projectRoot, '.cache', 'compiled'),
        MUTATED_SOURCES: JSON.stringify([...sources]),
      },
      encoding: 'utf8',
      timeout: RUN_MS_MAX,
      killSignal: 'SIGKILL',
      maxBuffer: Infinity,
    },
  )
  const report = stdout.startsWith('{') ? (JSON.parse(stdout) as JestReport) : { testResults: [] }
  return { outcomes: mutants.map((mutant) => outcomeOf(mutant, report)), output: error?.message ?? stderr }
}

function outcomeOf({ test, title }: Mutant, { testResults }: JestReport): Outcome {
  const results = testResults.find(({ name }) => name === join(projectRoot, test))?.assertionResults ?? []
  const statuses = results.filter(({ fullName }) => fullName.includes(title)).map(({ status }) => status)
  return statuses.includes('failed') ? 'failed' : statuses.includes('passed') ? 'passed' : 'not run'
}
