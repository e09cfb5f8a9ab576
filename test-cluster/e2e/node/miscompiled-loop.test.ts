/** Node.js 26 miscompiles some loops. Every kind of Kavka process must turn that optimization off. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const bin = join(__dirname, '../../../packages/kavka/bin')
const probe = join(__dirname, 'testdata/decoding-loop.cjs')

test.each([
  ['a command', 'kavka.cjs', 'topic', '--help'],
  ['a node', 'kavka.cjs', 'server', '--help'],
  ['a Kafka tool', 'kafka/kafka-topics.cjs', '--version'],
])('%s computes a decoding loop correctly in all threads', (_kind, command, ...args) => {
  // Without a concurrent compiler, the loop is optimized at the same point however busy the host is.
  const flags = ['--no-concurrent-osr', '--require', probe]
  const { stderr } = spawnSync(process.execPath, [...flags, join(bin, command), ...args], { encoding: 'utf8' })
  expect(stderr).toContain('entries: 300000 in the main thread, 300000 in a worker')
})
