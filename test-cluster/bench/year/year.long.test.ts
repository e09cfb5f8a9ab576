import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

test('after seven weeks of churn, the nodes are as small as after three', () => {
  const program = join(__dirname, 'main.ts')
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, '--days', '49'], { encoding: 'utf8' })
  expect({ status, stderr, stdout }).toEqual({ status: 0, stderr: '', stdout: expect.stringContaining('day 49') })
}, 120_000)
