/** The decoders of Node.js differ between versions, so the tests of compressed batches also run on the oldest one. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const repository = join(__dirname, '../../..')
const PATTERNS = ['records/compression/', 'compressed-appends', 'golden-corrupt-batches']
const TIMEOUT_MS = 300_000

function run(program: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: repository,
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  })
  if (status !== 0) throw new Error(`${program} failed:\n${stderr}`)
  return stdout.trim()
}

test(
  'the oldest supported Node.js accepts and rejects the same compressed batches',
  () => {
    // The downloads use `import.meta`, which Jest cannot load.
    const script = `console.log((await import('./test-cluster/scenarios/platforms/platforms.ts')).oldestNode())`
    const node = run(process.execPath, '--input-type=module', '--eval', script)
    expect(run(node, '--version')).toMatch(/^v26\.0\./)
    const report = run(node, 'node_modules/jest/bin/jest.js', '--runInBand', '--json', ...PATTERNS)
    expect(JSON.parse(report)).toMatchObject({ success: true, numPassedTestSuites: 4, numPendingTests: 0 })
  },
  2 * TIMEOUT_MS,
)
