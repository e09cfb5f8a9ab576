/**
 * Tests the manual page of the client in an application outside the checkout. The application is installed with
 * kafkajs, which the page's commands then replace. Its code is the same before and after.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { command, installIn, pack, userEnvironment } from '../../package/installation.ts'
import { tryClientPackage } from '../../package/try-client.ts'
import { typeCheck } from '../../package/try-library.ts'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { freshName, same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { codeBlocks } from '../code-blocks.ts'
import type { CommandLine } from '../examples/languages.ts'
import { runToEnd, runUntilPrinted } from '../examples/run-example.ts'
import { npmPackageHome } from '../npm-package.ts'

const PAGE = 'docs/use/typescript-client.md'
const DEPENDENCIES = [
  '@nestjs/common@12.9.0',
  '@nestjs/core@12.9.0',
  '@nestjs/microservices@12.9.0',
  '@opentelemetry/api@1.10.0',
  '@opentelemetry/context-async-hooks@3.2.0',
  '@opentelemetry/core@3.2.0',
  '@opentelemetry/instrumentation@0.303.0',
  '@opentelemetry/instrumentation-kafkajs@0.36.0',
  '@opentelemetry/sdk-trace@3.2.0',
  'dd-trace@6.24.0',
  'elastic-apm-node@4.20.0',
  'kafkajs@2.2.4',
  'reflect-metadata@0.2.2',
  'rxjs@7.8.2',
]
const REPLIES = [{ quotient: 2 }, { error: 'Division by zero' }, { quotient: 3 }, { quotient: 4 }]
const ROUND_TRIP = ['send divide', 'process divide', 'send divide.reply', 'process divide.reply']
/** The spans of each request form one chain from the caller to the service and back. */
const SPANS = REPLIES.flatMap(() => ROUND_TRIP.map((_, index) => ROUND_TRIP.slice(0, index + 1).join(' > '))).sort()
const WHO_LOADS_WHAT = `
const loaded = ['kafkajs', 'pinning-library'].map((name) => require(name).Kafka)
const nameOf = (Kafka) =>
  Kafka === require('kavka/client').Kafka ? 'kavka/client' : Kafka.prototype.shareConsumer ? 'client package' : 'kafkajs'
console.log(JSON.stringify(loaded.map(nameOf)))
`
/** The package, its version, and the command in it. */
const RUNTIMES = {
  Bun: ['@oven/bun-linux-x64', '1.5.0', 'bin/bun'],
  Deno: ['@deno/linux-x64-glibc', '2.9.10', 'deno run --allow-net=127.0.0.1 --allow-env --allow-read'],
}
const TYPED = "import { Kafka } from 'kafkajs'\nnew Kafka({ brokers: [] }).shareConsumer({ groupId: 'workers' })"

const root = resolve(import.meta.dirname, '../../..')
let home = ''
const application = (): string => join(home, 'application')

export const clientApplicationSuite: CompatSuite = {
  name: 'kavka/client in an application',
  pace: 'long',
  async install() {
    home = mkdtempSync(join(tmpdir(), 'kavka-substitution-'))
    installIn(application(), pack(root, home), pack(writePinningLibrary(), home), ...DEPENDENCIES)
    for (const name of ['apm-service.cjs', 'nest-service.mjs', 'tracing.mjs'])
      cpSync(join(import.meta.dirname, name), join(application(), name))
    writeFileSync(join(application(), 'loads.cjs'), WHO_LOADS_WHAT)
  },
  dispose: async () => rmSync(home, { recursive: true, force: true }),
  checks: [
    { name: 'NestJS and three tracers work with kafkajs', run: (bootstrap) => runServices(bootstrap, 'kafkajs') },
    {
      name: "the manual's line replaces every copy of kafkajs, and the same services work after npm ci",
      async run(bootstrap) {
        command(root, `npm run --silent pack:client -- ${application()}`)
        const manifest = join(application(), 'package.json')
        const line = codeBlocks(PAGE, 'json')[0]!.trim()
        writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(/"kafkajs": "[^"]+"/, line))
        await substitute('npm install', 'client package', bootstrap)
      },
    },
    { name: "the manual's examples type-check, handle a record and exit", run: runExamples },
    ...Object.entries(RUNTIMES).map(([runtime, [name, version, line]]) => ({
      name: `the client package works on ${runtime}`,
      async run(bootstrap: string) {
        const modules = join(npmPackageHome(`${runtime}-${version}`, `${name}@${version}`), 'node_modules')
        tryClientPackage(application(), bootstrap.split(',')[0]!, `${modules}/${name}/${line}`)
      },
    })),
    {
      name: "the manual's shim gives kavka/client to the same services",
      run: (bootstrap) => substitute(codeBlocks(PAGE, 'sh')[0]!, 'kavka/client', bootstrap),
    },
  ],
}

type Client = 'kafkajs' | 'client package' | 'kavka/client'

async function substitute(script: string, client: Client, bootstrap: string): Promise<void> {
  const env = { ...userEnvironment(application()), npm_config_audit: 'false' }
  for (const line of [script, 'npm ci']) {
    execFileSync('sh', ['-ec', line], { cwd: application(), env, stdio: 'pipe' })
    expectLoaded(client)
  }
  writeFileSync(join(application(), 'typed.mts'), TYPED)
  typeCheck(application(), root, ['typed.mts'])
  await runServices(bootstrap, client)
}

/** npm gives this library its own copy of kafkajs, unless the replacement has the pinned version or overrides it. */
function writePinningLibrary(): string {
  const directory = join(home, 'pinning-library')
  mkdirSync(directory)
  const manifest = { name: 'pinning-library', version: '1.0.0', dependencies: { kafkajs: '2.2.4' } }
  writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest))
  writeFileSync(join(directory, 'index.js'), "module.exports = require('kafkajs')")
  return directory
}

function expectLoaded(expected: Client): void {
  const actual: unknown = JSON.parse(command(application(), 'node loads.cjs'))
  same(actual, [expected, expected], 'the client of the application and of its library')
}

async function createTopics(bootstrap: string, topics: readonly string[]): Promise<void> {
  const client = new ClusterClient(bootstrap)
  try {
    for (const topic of topics) await client.createTopic(topic, { partitions: 2, replicationFactor: 3 })
  } finally {
    client.close()
  }
}

/** Each example continues the page's first one. Only the broker address, the topics and the groups are replaced. */
async function runExamples(bootstrap: string): Promise<void> {
  const prefix = freshName('example')
  await createTopics(bootstrap, [`${prefix}-orders`, `${prefix}-invoices`])
  command(application(), `kavka config set group ${prefix}-workers share.auto.offset.reset=earliest`, {
    KAVKA_BROKERS: bootstrap,
  })
  const [setup, ...examples] = codeBlocks(PAGE, 'ts')
  const files = examples.map((example, index) => {
    const file = join(application(), `example-${index}.mts`)
    const code = `${setup}${example}`.replace('127.0.0.1:9092', bootstrap.split(',')[0]!)
    writeFileSync(file, code.replaceAll(/\b(orders|invoices|shipping|billing|workers)\b/g, `${prefix}-$1`))
    return file
  })
  typeCheck(application(), root, files)
  const [producer, ...consumers] = files.map((file): CommandLine => [process.execPath, file])
  const lines = ['Shipping 3 pears', 'Billed 3 pears', 'Packing 3 pears']
  same(consumers.length, lines.length, 'the number of consumer examples')
  await runToEnd(producer!)
  for (const [index, line] of lines.entries()) await runUntilPrinted(consumers[index]!, line)
}

async function runServices(bootstrap: string, client: Client): Promise<void> {
  expectLoaded(client)
  await runNestService(bootstrap)
  for (const vendor of ['datadog', 'elastic']) {
    const topic = freshName(vendor)
    await createTopics(bootstrap, [topic])
    const traced: unknown = JSON.parse(command(application(), `node apm-service.cjs ${vendor} ${bootstrap} ${topic}`))
    const clusterIdTags = vendor === 'datadog' && client !== 'kavka/client' ? 2 : 0
    same(traced, { missingSpans: [], isOneTrace: true, clusterIdTags }, `the traces of ${vendor}`)
  }
}

async function runNestService(bootstrap: string): Promise<void> {
  const name = freshName('divide')
  await createTopics(bootstrap, [name, `${name}.reply`])
  const flags = '--no-warnings --experimental-loader=@opentelemetry/instrumentation/hook.mjs --import ./tracing.mjs'
  const output = command(application(), `node ${flags} nest-service.mjs ${bootstrap} ${name}`)
  same(JSON.parse(output), { replies: REPLIES, spans: SPANS }, 'the replies and spans')
}
