// `npm run compat [-- --quick] [-- --bootstrap HOST:PORT,…] [-- NAME …]`: runs third-party clients against a real
// cluster and prints one line per check. `--check WORD`, which may be repeated, runs the checks that start with WORD.
// `npm run compat -- --differential [--recorded] [WORD …]`: see differential/README.md.
import { spawn } from 'node:child_process'
import { inspect, parseArgs } from 'node:util'
import { startKafkaLikeCluster } from '../support/process/kafka-like-cluster.ts'
import { avroSuite } from './avro/suite.ts'
import { schemaFormatsSuite } from './schema-formats/suite.ts'
import type { CompatSuite } from './check.ts'
import { clientParitySuites } from './client-api/suite.ts'
import { clientApplicationSuite } from './client-application/suite.ts'
import { compactedTopicsSuite } from './compacted-topics/suite.ts'
import { consumerGroupsSuite } from './consumer-groups/suite.ts'
import { connectSuite } from './connect/suite.ts'
import { containersSuite } from './containers/suite.ts'
import { dayTwoSuite } from './day-two/suite.ts'
import { runDifferential } from './differential/run.ts'
import { recordedResponsesSuite } from './differential/suite.ts'
import { dumpLogSuite } from './dump-log/suite.ts'
import { nodeExamplesSuite, otherExamplesSuite } from './examples/suite.ts'
import { fullDiskSuite } from './full-disk/suite.ts'
import { helmSuite } from './helm/suite.ts'
import { javaSuite } from './java/suite.ts'
import { debianKafkaPythonSuite, newestKafkaPythonSuite } from './kafka-python/suite.ts'
import { kafkajsSuite } from './kafkajs/suite.ts'
import { kcatSuite } from './kcat/suite.ts'
import { kubernetesSuite } from './kubernetes/suite.ts'
import { layoutsSuite } from './layouts/suite.ts'
import { listenersSuite } from './listeners/suite.ts'
import { logDirectoriesSuite } from './log-directories/suite.ts'
import { monitoringSuite } from './monitoring/suite.ts'
import { prometheusSuite } from './prometheus/suite.ts'
import { restProxySuite } from './rest-proxy/suite.ts'
import { allRegistryClientsSuite, schemaRegistrySuite } from './schema-registry/suite.ts'
import { securedSuite } from './secured/suite.ts'
import { shareConsumersSuite } from './share-consumers/suite.ts'
import { shareGroupsSuite } from './share-groups/suite.ts'
import { mixedGroupSuite } from './streams/mixed-group-suite.ts'
import { briefStreamsSuite, streamsSuite } from './streams/suite.ts'
import { warmupsSuite } from './streams/warmups-suite.ts'
import { streamsOperatorsSuite } from './streams-operators/suite.ts'
import { toolsSuite } from './tools/suite.ts'
import { longTransactionsSuite, transactionsSuite } from './transactions/suite.ts'

const EXIT_WAIT_MS = 15_000

const suites: readonly CompatSuite[] = [
  recordedResponsesSuite,
  javaSuite,
  toolsSuite,
  layoutsSuite,
  listenersSuite,
  kcatSuite,
  debianKafkaPythonSuite,
  newestKafkaPythonSuite,
  kafkajsSuite,
  ...clientParitySuites,
  clientApplicationSuite,
  nodeExamplesSuite,
  otherExamplesSuite,
  dumpLogSuite,
  prometheusSuite,
  consumerGroupsSuite,
  compactedTopicsSuite,
  transactionsSuite,
  longTransactionsSuite,
  monitoringSuite,
  fullDiskSuite,
  logDirectoriesSuite,
  securedSuite,
  containersSuite,
  helmSuite,
  shareGroupsSuite,
  shareConsumersSuite,
  briefStreamsSuite,
  streamsSuite,
  warmupsSuite,
  streamsOperatorsSuite,
  mixedGroupSuite,
  connectSuite,
  restProxySuite,
  dayTwoSuite,
  avroSuite,
  schemaFormatsSuite,
  schemaRegistrySuite,
  allRegistryClientsSuite,
  kubernetesSuite,
]

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    quick: { type: 'boolean', default: false },
    apart: { type: 'boolean' },
    check: { type: 'string', multiple: true },
    bootstrap: { type: 'string' },
    differential: { type: 'boolean', default: false },
    recorded: { type: 'boolean', default: false },
  },
})
if (values.differential)
  process.exit((await runDifferential({ words: positionals, useRecorded: values.recorded })) ? 0 : 1)
const part = values.apart === true ? 'apart' : values.quick && positionals.length === 0 ? 'the rest' : 'all'
// Independent suites run in a separate process, because installing a client blocks this one.
const apart = part === 'the rest' ? endOf(process.argv.slice(1), '--apart') : null
const chosen = suites.filter(
  ({ name, pace, isApart = false }) =>
    (!values.quick || pace === 'quick') &&
    (part === 'all' || isApart === (part === 'apart')) &&
    (positionals.length === 0 || positionals.some((word) => name.toLowerCase().includes(word.toLowerCase()))),
)
if (chosen.length === 0) {
  console.error(
    `no client has ${positionals.join(' or ')} in its name; there are:\n${suites.map(({ name }) => name).join('\n')}`,
  )
  process.exit(2)
}
const needsCluster =
  values.bootstrap === undefined && chosen.some(({ isApart, hasOwnClusters }) => !isApart && !hasOwnClusters)
const cluster = needsCluster ? await startKafkaLikeCluster() : null
let failed = 0
let passed = 0
try {
  for (const suite of chosen)
    await runSuite(suite, values.bootstrap ?? cluster?.bootstrap ?? '').finally(() => suite.dispose?.())
} finally {
  await cluster?.dispose()
}
console.log(`${passed} passed, ${failed} failed`)
const isApartPassing = apart === null || (await apart) === 0
process.exitCode = failed === 0 && isApartPassing ? 0 : 1
// A third-party client can keep reconnecting after its check, so this process would never exit.
setTimeout(() => {
  console.error(`The checks have ended, but these resources are open: ${process.getActiveResourcesInfo().join(', ')}`)
  process.exit()
}, EXIT_WAIT_MS).unref()

function endOf(program: readonly string[], ...more: readonly string[]): Promise<number | null> {
  const child = spawn(process.execPath, [...program, ...more], { stdio: 'inherit' })
  return new Promise((resolve, reject) => child.on('error', reject).on('exit', resolve))
}

async function runSuite(suite: CompatSuite, bootstrap: string): Promise<void> {
  const checks = suite.checks.filter(({ name }) => values.check?.some((word) => name.startsWith(word)) ?? true)
  if (checks.length === 0)
    throw new Error(`${suite.name} has no such check; there are:\n${suite.checks.map(({ name }) => name).join('\n')}`)
  await suite.install()
  for (const check of checks) {
    const startedMs = performance.now()
    try {
      await check.run(bootstrap)
      passed += 1
      console.log(`✓ ${suite.name}: ${check.name} (${Math.round(performance.now() - startedMs)} ms)`)
    } catch (error) {
      failed += 1
      console.log(`✗ ${suite.name}: ${check.name}\n${inspect(error)}`)
    }
  }
}
