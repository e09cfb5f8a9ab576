/** Tests the procedure in docs/diagnose/recovery.md for partitions whose metadata is lost. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

function kavka(cluster: ProcessCluster, command: string, input = ''): string {
  const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap }
  return execFileSync(process.execPath, [kavkaCommand, ...command.split(' ')], { env, input, encoding: 'utf8' })
}

test('a temporary node serves the segments of a partition directory from another cluster', async () => {
  const [lost, rescue] = await Promise.all([ProcessCluster.start({ nodes: 1 }), ProcessCluster.start({ nodes: 1 })])
  try {
    kavka(lost, 'topic create orders --partitions 1')
    // Each restart raises the leader epoch beyond that of the temporary node.
    for (const value of ['one', 'two', 'three']) {
      kavka(lost, 'produce orders', `${value}\n`)
      await lost.node(1).signal('SIGTERM')
      if (value !== 'three') await lost.startAll()
    }

    kavka(rescue, 'topic create orders --partitions 1 --config retention.ms=-1')
    await rescue.node(1).signal('SIGTERM')
    const [from, to] = [join(lost.dataDirectory(1), 'orders-0'), join(rescue.dataDirectory(1), 'orders-0')]
    for (const name of readdirSync(to)) if (name !== 'partition.metadata') rmSync(join(to, name))
    for (const name of readdirSync(from)) if (name.endsWith('.log')) copyFileSync(join(from, name), join(to, name))
    rmSync(join(rescue.dataDirectory(1), '.kafka_cleanshutdown'))
    await rescue.startAll()
    expect(kavka(rescue, 'consume orders --end')).toBe('one\ntwo\nthree\n')
  } finally {
    await Promise.all([lost.dispose(), rescue.dispose()])
  }
}, 60_000)
