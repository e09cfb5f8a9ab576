/** Tests stopping nodes from a terminal, with a signal, and during startup. */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const kavkaCommand = fileURLToPath(new URL('../../../packages/kavka/bin/kavka.cjs', import.meta.url))

/** Runs `kavka cluster` as a process group leader, as a terminal does. */
function runCluster(folder: string): { readonly child: ChildProcess; output(): string } {
  const child = spawn(process.execPath, [kavkaCommand, 'cluster', folder], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr]) stream!.on('data', (chunk: Buffer) => (text += chunk.toString()))
  return { child, output: () => text }
}

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null

test('Ctrl-C, which the terminal sends to the whole group, is a controlled shutdown of every node', async () => {
  const cluster = await ProcessCluster.create()
  const { child, output } = runCluster(cluster.directory)
  try {
    await eventually(() => output().includes('Kavka is running'), { what: 'the cluster serves' })
    process.kill(-child.pid!, 'SIGINT')
    await eventually(() => hasEnded(child), { what: 'the cluster stops' })
    expect([child.exitCode, output()]).toEqual([0, expect.stringContaining('Stopped.')])
    for (const nodeId of [1, 2, 3])
      expect(existsSync(join(cluster.dataDirectory(nodeId), '.kafka_cleanshutdown'))).toBe(true)
  } finally {
    child.kill('SIGTERM')
    await eventually(() => hasEnded(child), { what: 'the cluster stops' })
    await cluster.dispose()
  }
}, 60_000)

test('an unwritable log file is reported, and no node is started', async () => {
  const cluster = await ProcessCluster.create({ nodes: 2 })
  try {
    mkdirSync(`${cluster.dataDirectory(2)}.log`)
    const { child, output } = runCluster(cluster.directory)
    await eventually(() => hasEnded(child), { what: 'the command gives up' })
    expect([child.exitCode, output()]).toEqual([
      1,
      expect.stringMatching(/^kavka: cannot write the log file of node-2: .*data-2\.log.*\n$/),
    ])
    expect(readdirSync(cluster.directory)).not.toContain('data-1')
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('a node that is waiting for a quorum stops on SIGTERM', async () => {
  const cluster = await ProcessCluster.create()
  const node = cluster.node(1)
  try {
    node.launch()
    await eventually(() => node.log().includes('prospective'), { what: 'the node looks for the others' })
    await node.signal('SIGTERM')
    expect([node.exitCode, node.output]).toEqual([0, ''])
  } finally {
    await cluster.dispose()
  }
}, 30_000)
