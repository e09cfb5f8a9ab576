import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { KafkaClient } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

interface Told {
  readonly healthy: boolean
  readonly controller: number | null
  readonly brokers: unknown
  readonly brokersDown: readonly number[]
}

test('cluster health reports the controller, missing brokers, and loss of the majority', async () => {
  const cluster = await ProcessCluster.start()
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  const ask = (command: 'health' | 'info'): { readonly status: number | null; readonly told: Told } => {
    const { status, stdout } = spawnSync(
      process.execPath,
      [kavkaCommand, 'cluster', command, '--json', '--brokers', cluster.bootstrap],
      { encoding: 'utf8' },
    )
    return { status, told: JSON.parse(stdout) as Told }
  }
  try {
    const quorumTool = join(dirname(kavkaCommand), 'kafka/kafka-metadata-quorum.cjs')
    const { stdout } = spawnSync(
      process.execPath,
      [quorumTool, '--bootstrap-server', cluster.bootstrap, 'describe', '--status'],
      { encoding: 'utf8' },
    )
    const leader = Number(/LeaderId: +(\d)/.exec(stdout)![1])
    expect([ask('info'), ask('info'), ask('health')].map(({ told }) => told.controller)).toEqual([
      leader,
      leader,
      leader,
    ])
    const [first, second] = [1, 2, 3].filter((id) => id !== leader) as [number, number]
    await cluster.node(first).signal('SIGKILL')
    await eventually(async () => (await client.refresh([])).brokers.length === 2, { what: 'the cluster has noticed' })
    // The stopped node has no replicas, but the quorum cannot lose another voter.
    expect(ask('health')).toMatchObject({
      status: 1,
      told: { healthy: false, controller: leader, brokersDown: [first] },
    })
    await cluster.node(second).signal('SIGKILL')
    const missing = `Controllers ${first}, ${second} do not respond`
    const [json, text, doctor] = await Promise.all([
      runKavka(cluster.bootstrap, 'cluster health --json'),
      runKavka(cluster.bootstrap, 'cluster health'),
      runKavka(cluster.bootstrap, 'doctor'),
    ])
    expect([json.status, JSON.parse(json.stdout)]).toMatchObject([
      1,
      { healthy: false, controller: null, stale: true, controllersDown: [first, second], leaderless: [] },
    ])
    expect(text.stdout).toMatch(/offline partitions +unknown/)
    expect(doctor.stdout).toContain(missing)
    // After a restart, the last node holds all client requests.
    await cluster.node(leader).signal('SIGKILL')
    cluster.node(leader).launch()
    await eventually(() => fetch(`${cluster.httpAddress(leader)}/healthz`), { what: 'the node listens' })
    const runs = await Promise.all(['cluster health', 'doctor'].map((line) => runKavka(cluster.bootstrap, line)))
    for (const { status, stdout: out, stderr } of runs)
      expect([status, out + stderr]).toEqual([1, expect.stringContaining(missing)])
  } finally {
    client.close()
    await cluster.dispose()
  }
}, 120_000)

test('--wait waits for the first listener and for a node that has never started', async () => {
  const cluster = await ProcessCluster.create()
  const args = [kavkaCommand, 'cluster', 'health', '--wait', '--brokers', cluster.bootstrap]
  const waiting = spawn(process.execPath, [...args, '--min-brokers', '3'])
  const closed = once(waiting, 'close')
  let output = ''
  for (const stream of [waiting.stdout, waiting.stderr])
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()))
  try {
    const expired = spawnSync(process.execPath, [...args, '--timeout', '1'], { encoding: 'utf8' })
    expect([expired.status, expired.stderr]).toEqual([1, expect.stringContaining('not healthy after 1 s')])
    await eventually(() => /waiting for the cluster: .*refused/.test(output), {
      what: 'the command waits for a listener',
    })
    for (const id of [1, 2]) cluster.node(id).launch()
    await eventually(() => output.includes('controllers down: ID 3; 2 of 3 brokers running'), {
      what: 'the command waits for node 3',
    }).catch((cause: unknown) => {
      const logs = [1, 2].map((id) => readFileSync(cluster.node(id).logFile, 'utf8').slice(-4_000))
      throw new Error([`exit code ${waiting.exitCode}`, output, ...logs].join('\n'), { cause })
    })
    cluster.node(3).launch()
    expect(await closed).toEqual([0, null])
    expect(output).toMatch(/HEALTHY +yes/)
  } finally {
    waiting.kill()
    await cluster.dispose()
  }
}, 120_000)
