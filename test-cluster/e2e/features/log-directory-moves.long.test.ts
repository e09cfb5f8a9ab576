import { renameSync } from 'node:fs'
import { runHere } from '../../compat/tools/run-here.ts'
import { eventually } from '../../support/process/eventually.ts'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { allInSync } from '../../support/load/in-sync.ts'
import {
  directoriesOn,
  diskOf,
  planFor,
  startWithTwoDisks,
  untilVerified,
} from '../../support/load/log-directory-moves.ts'
import type { Reassign } from '../../support/load/log-directory-moves.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

const TOPIC = 'orders'
const reassign: Reassign = (args) => runHere('kafka-reassign-partitions', [...args], '')
let cluster: ProcessCluster
let load: WriteLoad

beforeAll(async () => {
  cluster = await startWithTwoDisks()
  load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: TOPIC, partitions: 4, valueBytes: 500 })
  await eventually(() => load.acknowledgedCount() > 400, { what: 'the topic has records' })
}, 60_000)
afterAll(() => {
  load.close()
  return cluster.dispose()
})

async function execute(plan: readonly string[], bytesPerSecond: number): Promise<void> {
  const throttle = ['--replica-alter-log-dirs-throttle', String(bytesPerSecond)]
  expect(await reassign([...plan, '--execute', '--additional', ...throttle])).toMatchObject({ exitCode: 0, stderr: '' })
}

async function untilEmpty(disk: 'a' | 'b'): Promise<void> {
  await eventually(() => directoriesOn(cluster, TOPIC, disk).length === 0, { what: `the disks ${disk} are empty` })
}

test('leaders and followers move under load without an election or a failed request', async () => {
  const epochs = async (): Promise<number[]> =>
    (await load.client.partitions(TOPIC)).map(({ leaderEpoch }) => leaderEpoch)
  const errors = (): [string, number][] => load.writers.flatMap((writer) => [...writer.errors])
  const before = { epochs: await epochs(), errors: errors() }
  const plan = await planFor(cluster, load, TOPIC, 'a')
  await execute(plan, 100_000_000)
  await untilVerified(reassign, plan)
  await untilEmpty('b')
  expect({ epochs: await epochs(), errors: errors() }).toEqual(before)
}, 60_000)

test('--cancel removes the future replicas', async () => {
  const plan = await planFor(cluster, load, TOPIC, 'b')
  await execute(plan, 10_000)
  expect((await reassign([...plan, '--verify'])).stdout).toContain('is still in progress')
  expect(await reassign([...plan, '--cancel'])).toMatchObject({ exitCode: 0 })
  await untilEmpty('b')
}, 60_000)

test('moves continue after kill -9', async () => {
  const plan = await planFor(cluster, load, TOPIC, 'b')
  await execute(plan, 10_000)
  await cluster.node(2).signal('SIGKILL')
  cluster.node(2).launch()
  await cluster.node(2).serving()
  await allInSync(load, TOPIC)
  const unthrottle = [
    '--alter',
    '--entity-type',
    'brokers',
    '--delete-config',
    'replica.alter.log.dirs.io.max.bytes.per.second',
  ]
  for (const { nodeId } of cluster.nodes)
    await runHere(
      'kafka-configs',
      ['--bootstrap-server', cluster.bootstrap, ...unthrottle, '--entity-name', `${nodeId}`],
      '',
    )
  await untilVerified(reassign, plan)
  await untilEmpty('a')
}, 60_000)

test('the controller knows the new directory, so its failure takes the moved replicas out of the ISR', async () => {
  renameSync(diskOf(cluster, 3, 'b'), `${diskOf(cluster, 3, 'b')}-failed`)
  await eventually(
    async () =>
      (await load.client.partitions(TOPIC)).every(
        ({ offlineReplicas, isrNodes }) => offlineReplicas.includes(3) && !isrNodes.includes(3),
      ),
    { what: 'the replicas of node 3 are offline', withinMs: 30_000 },
  )
  const sinceMs = performance.now()
  await eventually(() => load.allWroteSince(sinceMs), { what: 'writes continue' })
  await load.stop()
  expect(await load.verify()).toMatchObject({ lost: 0, duplicated: 0, reordered: 0 })
}, 60_000)
