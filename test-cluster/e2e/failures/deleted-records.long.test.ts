import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

test('deleted records stay deleted on every replica when all nodes are killed', async () => {
  const cluster = await ProcessCluster.start()
  const kavka = (command: string, input = ''): string => {
    const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap }
    return execFileSync(process.execPath, [kavkaCommand, ...command.split(' ')], { env, input, encoding: 'utf8' })
  }
  try {
    kavka('topic create orders --partitions 1')
    kavka('produce orders', 'one\ntwo\nthree\n')
    kavka('topic trim orders --before 2 --yes')
    await Promise.all(cluster.nodes.map((node) => node.signal('SIGKILL')))
    for (const { nodeId } of cluster.nodes) {
      expect(readFileSync(join(cluster.dataDirectory(nodeId), 'log-start-offset-checkpoint'), 'utf8')).toContain(
        'orders 0 2\n',
      )
    }
    await cluster.startAll()
    expect(kavka('consume orders --end')).toBe('three\n')
  } finally {
    await cluster.dispose()
  }
}, 60_000)
