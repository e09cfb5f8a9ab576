/** Tests the procedure in docs/diagnose/recovery.md for stray partitions and set-aside records. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

function kavka(cluster: ProcessCluster, command: string, input = ''): string {
  const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap }
  return execFileSync(process.execPath, [kavkaCommand, ...command.split(' ')], { env, input, encoding: 'utf8' })
}

const VALUES = ['one', 'two', 'three']
let lost: ProcessCluster

beforeAll(async () => {
  lost = await ProcessCluster.start({ nodes: 1 })
  kavka(lost, 'topic create orders --partitions 1 --config segment.ms=1')
  // Each record gets a segment. Each restart raises the leader epoch beyond that of the temporary node.
  for (const value of VALUES) {
    kavka(lost, 'produce orders', `${value}\n`)
    await lost.node(1).signal('SIGTERM')
    if (value !== 'three') await lost.startAll()
  }
}, 60_000)

afterAll(() => lost.dispose())

// Set-aside records start above offset 0, and so does a log after retention.
test.each([0, 1, 2])(
  'a temporary node serves the segments of another cluster from offset %d',
  async (startOffset) => {
    const rescue = await ProcessCluster.start({ nodes: 1 })
    try {
      kavka(rescue, 'topic create orders --partitions 1 --config retention.ms=-1')
      kavka(rescue, 'consume orders --end')
      await rescue.node(1).signal('SIGTERM')
      const [from, to] = [join(lost.dataDirectory(1), 'orders-0'), join(rescue.dataDirectory(1), 'orders-0')]
      for (const name of readdirSync(to)) if (name !== 'partition.metadata') rmSync(join(to, name))
      for (const name of readdirSync(from))
        if (name.endsWith('.log') && parseInt(name) >= startOffset) copyFileSync(join(from, name), join(to, name))
      for (const name of ['.kafka_cleanshutdown', 'replication-offset-checkpoint'])
        rmSync(join(rescue.dataDirectory(1), name))
      await rescue.startAll()
      expect(kavka(rescue, 'consume orders --end').trim().split('\n')).toEqual(VALUES.slice(startOffset))
    } finally {
      await rescue.dispose()
    }
  },
  60_000,
)
