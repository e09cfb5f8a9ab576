import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { startCluster } from '@kavka/kavka/testing'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

test('produce creates a topic without auto-creation, and sends each line of an open pipe', async () => {
  // The batch of the later lines exceeds this limit, so the producer must split it.
  const properties = { 'auto.create.topics.enable': false, 'message.max.bytes': 20_000 }
  const cluster = await startCluster({ properties })
  const brokers = cluster.bootstrap.join()
  const stored = async (): Promise<string> => (await runKavka(brokers, 'consume orders --end')).stdout
  const args = [kavkaCommand, 'produce', 'orders', '--create', '--partition', '0', '--brokers', brokers]
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'inherit'] })
  const exited = once(child, 'exit')
  try {
    child.stdin.write('first\r\nsec')
    await eventually(async () => (await stored().catch(() => '')) === 'first\n', { what: 'the first line is written' })
    const later = Array.from({ length: 5_000 }, (_, index) => `order number ${index}`).join('\n')
    child.stdin.end(`ond\n${later}`)
    expect(await exited).toEqual([0, null])
    expect(await stored()).toBe(`first\nsecond\n${later}\n`)
  } finally {
    child.kill()
    await cluster.stop()
  }
}, 30_000)
