/** Checks programs that use either form of the client. They must exit by themselves, and load no server code. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { buildSync } from 'esbuild'
import { command } from './installation.ts'

const PROGRAM = `
async function main([broker, topic]) {
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.ERROR })
  const [admin, producer, consumer] = [kafka.admin(), kafka.producer(), kafka.consumer({ groupId: topic })]
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()])
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 1 }] })
  const blocks = JSON.stringify(Array.from({ length: 9_000 }, (_, order) => ({ order, pears: order % 7 })))
  for (const codec of ['GZIP', 'Snappy', 'LZ4', 'ZSTD'])
    await producer.send({ topic, compression: CompressionTypes[codec], messages: [{ value: codec + blocks }] })
  await consumer.subscribe({ topic, fromBeginning: true })
  const values = []
  await new Promise((resolve) =>
    consumer.run({ eachMessage: async ({ message }) => values.push(String(message.value).replace(blocks, '')) === 4 && resolve() }),
  )
  await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()])
  setTimeout(() => {
    throw new Error('The process is still alive after disconnect: ' + process.getActiveResourcesInfo())
  }, 3_000).unref()
  const missingImports = Object.keys(require('kavka/client')).filter((name) => !(name in client))
  console.log(JSON.stringify({ values, missingImports, files: Object.keys(require.cache) }))
}
main(process.argv.slice(2))
`

const IMPORTS = {
  'client.cjs': `const client = require('kavka/client')\nconst { CompressionTypes, Kafka, logLevel } = client`,
  'client.mjs': `
import { createRequire } from 'node:module'
import * as client from 'kavka/client'
import { CompressionTypes, Kafka, logLevel } from 'kavka/client'
const require = createRequire(import.meta.url)`,
}

interface Report {
  readonly values: readonly string[]
  readonly missingImports: readonly string[]
  readonly files: readonly string[]
}

function writePrograms(folder: string, specifier: string): readonly string[] {
  for (const [name, imports] of Object.entries(IMPORTS))
    writeFileSync(join(folder, name), `${imports}\n${PROGRAM}`.replaceAll('kavka/client', specifier))
  return Object.keys(IMPORTS)
}

/** Returns the files that the program has loaded. */
function roundTrip(folder: string, line: string, broker: string): readonly string[] {
  const offline = { DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1' }
  const report = JSON.parse(command(folder, `${line} ${broker} ${randomUUID()}`, offline)) as Report
  assert.deepEqual(report.values, ['GZIP', 'Snappy', 'LZ4', 'ZSTD'])
  assert.deepEqual(report.missingImports, [])
  return report.files
}

/** Runs both programs with the package named kafkajs, and one of them also as a bundle. */
export function tryClientPackage(folder: string, broker: string, runtime = 'node'): void {
  for (const name of writePrograms(folder, 'kafkajs')) roundTrip(folder, `${runtime} ${name}`, broker)
  const outfile = join(folder, 'bundled.cjs')
  const { warnings } = buildSync({ entryPoints: [join(folder, 'client.cjs')], outfile, bundle: true, platform: 'node' })
  assert.deepEqual(warnings, [])
  const files = roundTrip(folder, `${runtime} bundled.cjs`, broker)
  assert(!files.some((file) => file.includes('node_modules')), `The bundle loads ${files.join(', ')}`)
}

export function tryClient(folder: string, broker: string): void {
  for (const name of writePrograms(folder, 'kavka/client')) {
    const files = roundTrip(folder, `node ${name}`, broker)
    // scripts/bundle.mjs checks that this bundle contains no server code.
    const bundles = files.filter((file) => file.includes('/dist/bundle/')).map((file) => basename(file))
    assert.deepEqual(bundles, ['client.cjs'])
    assert(!files.some((file) => file.includes('classic-level')), `${name} loads the database of the server`)
  }
}
