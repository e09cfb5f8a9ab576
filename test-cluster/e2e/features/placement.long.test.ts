/** One cluster goes through every placement operation under load. Each test builds on the previous one. */
import { spawn } from 'node:child_process'
import { readdirSync } from 'node:fs'
import type { PlacementStatusReport } from '@kavka/protocol'
import { runHere } from '../../compat/tools/run-here.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { diskOf, startWithTwoDisks } from '../../support/load/log-directory-moves.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

const TIMEOUT_MS = 120_000
let cluster: ProcessCluster
let load: WriteLoad

beforeAll(async () => {
  cluster = await startWithTwoDisks()
  load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: 'orders', partitions: 4, recordsPerBatch: 2 })
}, TIMEOUT_MS)

afterAll(() => {
  load.close()
  return cluster.dispose()
})

function kavka(command: string, input = ''): Promise<{ code: number | null; out: string; err: string }> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [kavkaCommand, ...command.split(' '), '-b', cluster.bootstrap])
    const output = { out: '', err: '' }
    child.stdout.on('data', (chunk: Buffer) => (output.out += chunk.toString()))
    child.stderr.on('data', (chunk: Buffer) => (output.err += chunk.toString()))
    child.on('close', (code) => resolve({ code, ...output }))
    child.stdin.end(input)
  })
}

async function run(command: string, input?: string): Promise<string> {
  const { code, out, err } = await kavka(command, input)
  if (code !== 0) throw new Error(`kavka ${command} exited with ${code}: ${out}${err}`)
  return out
}

async function tool(name: string, args: string): Promise<{ stdout: string; stderr: string }> {
  const [first, ...rest] = args.split(' ')
  return runHere(name, [first!, '--bootstrap-server', cluster.bootstrap, ...rest], '')
}

async function status(): Promise<PlacementStatusReport> {
  return JSON.parse(await run('cluster rebalance --status --json')) as PlacementStatusReport
}

async function replicasOf(topic: string): Promise<(readonly number[])[]> {
  return (await load.client.partitions(topic)).map(({ replicaNodes }) => replicaNodes)
}

async function countOn(id: number): Promise<number> {
  return [...(await replicasOf('orders')), ...(await replicasOf('single'))].filter((ids) => ids.includes(id)).length
}

test(
  'a throttled move accepts writes, can be cancelled, and leaves the settings alone',
  async () => {
    await tool('kafka-topics', '--create --topic single --replica-assignment 2')
    await run('produce single', `${'x'.repeat(100_000)}\n`.repeat(20))
    expect(await run('cluster health')).toContain('Warning: 1 topic(s) have only one replica')
    const slow = await kavka('topic alter --all --replicas 3 --throttle 1KiB --timeout 1s --json')
    expect([slow.code, JSON.parse(slow.out)]).toMatchObject([
      2,
      { result: 'timeout', plan: { moves: [{ topic: 'single' }] } },
    ])
    await eventually(async () => (await replicasOf('single'))[0]!.length === 3, { what: 'the move has started' })
    await run('produce single', 'written with min.insync.replicas=2 and one full replica\n')
    expect(await (await fetch(`${cluster.httpAddress(1)}/metrics`)).text()).toContain('kavka_placement_moves_left 1')
    expect((await tool('kafka-configs', '--describe --entity-type topics')).stdout).not.toContain('throttled')
    await run('cluster rebalance --cancel')
    expect(await replicasOf('single')).toEqual([[2]])
  },
  TIMEOUT_MS,
)

test(
  'an operation survives kill -9 of the controller and of the broker that runs it',
  async () => {
    await run('topic alter --all --replicas 3 --throttle 1KiB --detach')
    const { controller } = JSON.parse((await kavka('cluster health --json')).out) as { controller: number }
    for (const id of new Set([controller, 1])) {
      await cluster.node(id).signal('SIGKILL')
      cluster.node(id).launch()
      await cluster.node(id).serving()
    }
    expect(await run('topic alter --all --replicas 3 --throttle 100MiB')).toContain('completed')
    expect((await replicasOf('single'))[0]).toHaveLength(3)
    expect(await run('cluster health --wait')).not.toContain('Warning')
  },
  TIMEOUT_MS,
)

test(
  'a disk is drained',
  async () => {
    await run(`broker drain-disk 2 ${diskOf(cluster, 2, 'b')}`)
    expect(readdirSync(diskOf(cluster, 2, 'b')).filter((name) => /^(orders|single)-\d+$/.test(name))).toEqual([])
  },
  TIMEOUT_MS,
)

test(
  'a decommission needs enough brokers, and removes a voter',
  async () => {
    expect(await kavka('broker decommission 1')).toMatchObject({
      code: 1,
      err: expect.stringContaining('only 2 broker(s)'),
    })
    await cluster.addNode({ autoJoin: false })
    await run('cluster rebalance')
    expect(await countOn(4)).toBeGreaterThanOrEqual(3)
    await run('quorum add 4 --yes')
    await run('broker decommission 1')
    expect(await run('broker decommission 1')).toContain('already decommissioned')
    const brokers = JSON.parse(await run('broker list --json')) as { id: number; replicas: number }[]
    expect(brokers.map(({ id, replicas }) => [id, replicas])).toEqual([2, 3, 4].map((id) => [id, 5]))
    expect((JSON.parse(await run('quorum describe --json')) as { voters: unknown[] }).voters).toHaveLength(3)
  },
  TIMEOUT_MS,
)

test(
  'continuous rebalancing rebuilds the replicas of a lost broker',
  async () => {
    await run('broker recommission 1')
    await cluster.node(3).signal('SIGKILL')
    await eventually(async () => (await run('cluster info')).includes(String(cluster.ports[0]!.client)), {
      what: 'broker 1 has registered again',
    })
    expect((await tool('kafka-cluster', 'unregister --id 3')).stderr).toContain('broker 3 still has 5 replica(s)')
    const settings = 'kavka.rebalance.interval.ms=200,kavka.rebalance.broker.down.ms=500'
    await tool('kafka-configs', `--alter --entity-type brokers --entity-default --add-config ${settings}`)
    await run('cluster rebalance --continuous on')
    await eventually(async () => (await countOn(3)) === 0, { what: 'broker 3 has no replicas' })
    expect((await status()).operation).toMatchObject({ isAutomatic: true })
  },
  TIMEOUT_MS,
)

test(
  'no acknowledged record was lost',
  async () => {
    await load.stop()
    expect(await load.verify()).toMatchObject({ lost: 0, duplicated: 0, reordered: 0 })
  },
  TIMEOUT_MS,
)
