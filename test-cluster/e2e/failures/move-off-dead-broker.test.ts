import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runHere } from '../../compat/tools/run-here.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-move-'))
let cluster: ProcessCluster

beforeAll(async () => {
  cluster = await ProcessCluster.start({})
}, 60_000)
afterAll(() => {
  rmSync(directory, { recursive: true })
  return cluster.dispose()
})

test('a throttled reassignment moves a replica off a broker that is down, and --verify removes the throttle', async () => {
  const run = (tool: string, ...args: string[]) => runHere(tool, ['--bootstrap-server', cluster.bootstrap, ...args], '')
  expect(await run('kafka-topics', '--create', '--topic', 'orders', '--replica-assignment', '1:3')).toMatchObject({
    exitCode: 0,
  })
  await cluster.node(3).signal('SIGTERM')
  await eventually(async () => /Isr: 1\s/.test((await run('kafka-topics', '--describe', '--topic', 'orders')).stdout), {
    what: 'broker 3 leaves the ISR',
  })
  const file = join(directory, 'move.json')
  writeFileSync(file, JSON.stringify({ version: 1, partitions: [{ topic: 'orders', partition: 0, replicas: [1, 2] }] }))
  const reassign = (...args: string[]) => run('kafka-reassign-partitions', '--reassignment-json-file', file, ...args)
  expect(await reassign('--execute', '--throttle', '1000000')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('Broker 3 is down'),
  })
  await eventually(async () => (await reassign('--verify')).stdout.includes('Clearing topic-level throttles'), {
    what: 'the reassignment completes',
  })
}, 60_000)
