/** Checks programs that import the package. They must exit by themselves and pass type checking. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { userEnvironment } from './installation.ts'

const TEST = `
test('a node of its own', async () => {
  const node = await startNode({ properties: { 'num.partitions': 2 } })
  assert.match(node.bootstrap[0], /^127\\.0\\.0\\.1:\\d+$/)
  assert.equal((await fetch(node.httpUrl + '/readyz')).status, 200)
  await node.stop()
})

test('a cluster of its own', async () => {
  const cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic('orders')
  await cluster.produce('orders', '3 pears')
  assert.deepEqual((await cluster.records('orders')).map(({ value }) => value), ['3 pears'])
  await cluster.stop()
})
`

const TYPED = `
import { startNode } from 'kavka'
import type { KavkaNode } from 'kavka'
import { startCluster } from 'kavka/testing'
const node: KavkaNode = await startNode({ port: 9092, log: 'warn' })
const brokers: string[] = [...node.bootstrap, ...(await startCluster({ nodes: 3 })).bootstrap]
// @ts-expect-error a port is a number
await startNode({ port: 'x' })
export { brokers }
`

const TYPED_CLIENT = `
import { CompressionTypes, Kafka, KafkaJSProtocolError, logLevel } from 'kavka/client'
import type { EachMessagePayload, RecordMetadata } from 'kavka/client'
export async function copy(kafka = new Kafka({ brokers: ['127.0.0.1:9092'], logLevel: logLevel.WARN })) {
  const producer = kafka.producer()
  const eachMessage = async ({ message: { value } }: EachMessagePayload) => {
    const record = { topic: 'copy', compression: CompressionTypes.ZSTD, messages: [{ value }] }
    const stored: RecordMetadata[] = await producer.send(record)
  }
  await kafka.consumer({ groupId: 'shop' }).run({ eachMessage })
  // @ts-expect-error a consumer needs a group
  kafka.consumer({})
}
export const typeOf = (error: unknown): string | null => (error instanceof KafkaJSProtocolError ? error.type : null)
`

export function tryLibrary(folder: string, root: string): void {
  const files = {
    'module.test.mjs': `import assert from 'node:assert'\nimport test from 'node:test'\nimport { startNode } from 'kavka'\nimport { startCluster } from 'kavka/testing'\n${TEST}`,
    'script.test.cjs': `const assert = require('node:assert')\nconst test = require('node:test')\nconst { startNode } = require('kavka')\nconst { startCluster } = require('kavka/testing')\n${TEST}`,
    'typed.mts': TYPED,
    'typed-client.mts': TYPED_CLIENT,
    'typed-client.cts': TYPED_CLIENT,
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  run(folder, ['module.test.mjs'])
  run(folder, ['script.test.cjs'])
  typeCheck(folder, root, ['typed.mts', 'typed-client.mts', 'typed-client.cts'])
}

/** Compiles files of the directory with the project's compiler and its declarations of Node.js. */
export function typeCheck(folder: string, root: string, files: readonly string[]): void {
  const options = '--noEmit --strict --target esnext --module nodenext --types node'.split(' ')
  const typeRoots = ['--typeRoots', join(root, 'node_modules/@types')]
  run(folder, [join(root, 'node_modules/typescript/bin/tsc'), ...options, ...typeRoots, ...files])
}

function run(folder: string, args: readonly string[]): void {
  execFileSync(process.execPath, args, {
    cwd: folder,
    env: userEnvironment(folder),
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 60_000,
  })
}
