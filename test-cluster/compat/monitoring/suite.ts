import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { runKavka } from '../../support/process/run-kavka.ts'
import {
  administratorFileOf,
  administratorSecurityOf,
  secureCluster,
  securedMetricsOf,
} from '../../support/process/secure-cluster.ts'
import { WriteLoad } from '../../support/load/write-load.ts'
import { same, succeeded } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { installPrometheus, PROMETHEUS_VERSIONS, promtool } from '../prometheus/prometheus-programs.ts'
import type { PrometheusVersion } from '../prometheus/prometheus-programs.ts'
import type { PrometheusServer } from '../prometheus/prometheus-server.ts'
import { withEveryPrometheus } from '../prometheus/prometheus-server.ts'
import { testDiskAlert } from './disk-alert.ts'
import { expectationsOf, JOB, writeKnownLoad } from './kafka-dashboards.ts'
import { alertsFile, queriesOfDashboards, seriesOfAlerts } from './shipped-queries.ts'

const scrapeConfig = fileURLToPath(new URL('../../../deploy/prometheus/prometheus.yaml', import.meta.url))
const metricsReference = fileURLToPath(new URL('../../../docs/reference/metrics.md', import.meta.url))
const alertTests = fileURLToPath(new URL('alerts.test.yaml', import.meta.url))
const POLLING = { withinMs: 60_000, everyMs: 250 }

/**
 * The alerts expected after one broker is killed, which leaves partitions offline, under-replicated and under min ISR.
 */
const AFTER_ONE_KILL = [
  'KafkaBrokerDown',
  'KafkaControllerMissing',
  'KafkaNodeNotScraped',
  'KafkaPartitionsWithoutLeader',
  'KafkaReplicaMissing',
  'KafkaWritesRefused',
]

/** This alert rightly fires if the disk of the test's host is 85% full. */
const ABOUT_THE_HOST = 'KafkaDiskFillsUp'

const UNKNOWN_WITHOUT_QUORUM = [
  'Active brokers',
  'Fenced brokers',
  'Offline partitions',
  'Under min ISR partitions',
  'Under-replicated partitions',
]

/** These metrics have no series in a healthy cluster, so only their declaration can be checked. */
const ABSENT_WHILE_HEALTHY = [
  'kavka_tombstone_removal_blocked_partitions',
  'kavka_log_lost_offsets',
  'kavka_broker_degraded',
  'kavka_cluster_problem_node',
  'kavka_unclean_start_time_seconds',
  'kavka_log_directory_time_to_full_seconds',
]
/** Only a node with several processes exports this metric. `host-processes.long.test.ts` checks it. */
const FROM_SUPERVISOR = 'kavka_process_restarts_total'

/** Tests the dashboards and alerts in `deploy/` with Prometheus 2 and 3, which scrape a secured cluster under load. */
export const monitoringSuite: CompatSuite = {
  name: 'monitoring',
  pace: 'long',
  isApart: true,
  install: () => Promise.resolve(PROMETHEUS_VERSIONS.forEach(installPrometheus)),
  checks: [
    {
      name: 'every query returns data, and the dashboards for Kafka show the load; alerts fire when brokers are killed and resolve when they restart',
      run: watchCluster,
    },
    {
      name: "the Compose file's Prometheus configuration is valid",
      run: () => Promise.resolve(void succeeded(promtool(3, ['check', 'config', '--syntax-only', scrapeConfig]))),
    },
    ...PROMETHEUS_VERSIONS.map((version) => ({
      name: `the disk alert predicts a full disk and does not flap (promtool ${version} test rules)`,
      run: () => Promise.resolve(testDiskAlert(version)),
    })),
    ...PROMETHEUS_VERSIONS.map((version) => ({
      name: `every alert fires on recorded series (promtool ${version} test rules)`,
      run: () => Promise.resolve(testRules(version)),
    })),
  ],
}

async function watchCluster(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-monitoring-'))
  const cluster = await ProcessCluster.create({
    properties: {
      'kavka.bucket.url': join(directory, 'bucket'),
      'kavka.backup.enable': 'true',
      'kavka.backup.interval.ms': '5000',
    },
  })
  const source = await ProcessCluster.create({ nodes: 1 })
  try {
    // Node 1 stays on the loopback address, so Prometheus must scrape with both schemes.
    for (const nodeId of [2, 3]) appendFileSync(cluster.node(nodeId).propertiesFile, 'kavka.http.host=0.0.0.0\n')
    secureCluster(cluster)
    await Promise.all([cluster.startAll(), source.startAll()])
    await linkTopic(source, cluster)
    const load = await WriteLoad.start({
      bootstrap: cluster.bootstrap,
      topic: 'payments',
      partitions: 6,
      security: administratorSecurityOf(cluster),
    })
    await load.client.createTopic('single', { partitions: 3, replicationFactor: 1 })
    await load.client.createTopic('strict', {
      partitions: 3,
      replicationFactor: 3,
      configs: { 'min.insync.replicas': '3' },
    })
    await load.client.createTopic('tiered', {
      partitions: 1,
      replicationFactor: 3,
      configs: { 'remote.storage.enable': 'true' },
    })
    await writeKnownLoad(load, cluster.bootstrap, administratorFileOf(cluster))
    const consumer = startConsumer(cluster)
    try {
      await withEveryPrometheus(directory, configFor(cluster, directory), async (servers) => {
        await everyQueryAnswers(servers, load)
        await kafkaDashboardsShowLoad(servers, load)
        await checkDeclared(cluster, ABSENT_WHILE_HEALTHY)
        await fires(servers, [])
        await shows(servers, 'Health verdict', 0)
        await cluster.node(3).signal('SIGKILL')
        await fires(servers, AFTER_ONE_KILL)
        await cluster.node(2).signal('SIGKILL')
        await fires(servers, ['KafkaNoActiveController'])
        await shows(servers, 'Health verdict', 2)
        for (const panel of UNKNOWN_WITHOUT_QUORUM) await shows(servers, panel, null)
        for (const nodeId of [2, 3]) cluster.node(nodeId).launch()
        await fires(servers, [])
      })
    } finally {
      consumer.kill('SIGKILL')
      await load.stop()
      load.close()
    }
  } finally {
    await Promise.all([cluster.dispose(), source.dispose()])
    rmSync(directory, { recursive: true, force: true })
  }
}

async function linkTopic(source: ProcessCluster, cluster: ProcessCluster): Promise<void> {
  for (const [{ bootstrap }, line] of [
    [source, 'topic create linked'],
    [cluster, `link create old --from ${source.bootstrap} --no-acls --command-config ${administratorFileOf(cluster)}`],
  ] as const) {
    const { status, ...output } = await runKavka(bootstrap, line)
    succeeded({ exitCode: status ?? 1, ...output })
  }
}

/** The configuration and the rules that `kavka secure` wrote, with shorter intervals and another job name. */
function configFor(cluster: ProcessCluster, directory: string): string {
  const security = join(cluster.directory, 'security')
  const rules = readFileSync(join(security, 'alerts.yaml'), 'utf8')
    .replaceAll(/for: \d+m/g, 'for: 1s')
    // These windows are shorter than their `for` periods, so they must shrink too.
    .replaceAll(/\[[12]m\]/g, '[5s]')
  writeFileSync(join(directory, 'alerts.yaml'), rules)
  copyFileSync(join(security, 'authority.pem'), join(directory, 'authority.pem'))
  // The interval is also the scrape timeout, and a broker without a quorum waits 500 ms for the other nodes.
  return readFileSync(join(security, 'prometheus.yaml'), 'utf8')
    .replace('job_name: kavka', `job_name: ${JOB}`)
    .replace(/evaluation_interval: \d+s/, 'evaluation_interval: 500ms')
    .replace(/scrape_interval: \d+s/, 'scrape_interval: 2s')
}

/** A process can always be stopped. A kafkajs consumer ignores `disconnect` while it rejoins after an outage. */
function startConsumer(cluster: ProcessCluster): ChildProcess {
  const line = `consume payments --group shop --property auto.commit.interval.ms=500 --command-config ${administratorFileOf(cluster)}`
  return spawn(process.execPath, [kavkaCommand, ...line.split(' ')], { stdio: ['ignore', 'ignore', 'inherit'] })
}

async function checkDeclared(cluster: ProcessCluster, metrics: readonly string[]): Promise<void> {
  const text = await securedMetricsOf(cluster, 1)
  const missing = metrics.filter((name) => !text.includes(`# TYPE ${name} `))
  same(missing, [], 'metrics that the node does not declare')
  const reference = readFileSync(metricsReference, 'utf8')
  const isListed = (name: string): boolean => reference.includes(`| \`${name}\` |`)
  const unlisted = Array.from(text.matchAll(/^# TYPE (\w+)/gm), ([, name]) => name!).filter(
    (name) => !isListed(name) && !isListed(name.replace(/_(sum|count)$/, '')),
  )
  same(unlisted, [], 'metrics that are missing from the reference')
}

async function everyQueryAnswers(servers: readonly PrometheusServer[], load: WriteLoad): Promise<void> {
  const series = seriesOfAlerts().filter((name) => !ABSENT_WHILE_HEALTHY.includes(name) && name !== FROM_SUPERVISOR)
  const queries = [...queriesOfDashboards(), ...series.map((expression) => ({ panel: 'alerts', expression }))]
  for (const { panel, expression } of queries) {
    await onEach(servers, `${panel} returns data: ${expression}`, async (server) => {
      load.assertAlive()
      // Provoke an error response for the panel that counts errors.
      await load.client.metadata(['unknown-topic'])
      return (await server.query(expression)).length > 0
    })
  }
}

async function kafkaDashboardsShowLoad(servers: readonly PrometheusServer[], load: WriteLoad): Promise<void> {
  for (const expectation of expectationsOf(load)) {
    await onEach(servers, expectation.query, async (server) => {
      const values = (await server.query(expectation.query)).map(({ value }) => Number(value[1]))
      const [min, max] = expectation.range()
      if (values.length === 1 && values[0]! >= min && values[0]! <= max) return true
      throw new Error(`expected one value from ${min} to ${max}, got [${values.join(', ')}]`)
    })
  }
}

/** Waits until a panel of the cluster dashboard has this value. Null is shown as "unknown". */
function shows(servers: readonly PrometheusServer[], title: string, value: number | null): Promise<void> {
  const { expression } = queriesOfDashboards().find(({ panel }) => panel === `Kavka: cluster, ${title}`)!
  return onEach(servers, `${title} is ${value}`, async (server) => {
    const shown = await server.value(expression)
    if (shown === value) return true
    throw new Error(`shown: ${shown}, problems: ${JSON.stringify(await server.query('kavka_cluster_problems > 0'))}`)
  })
}

/** Waits until the named alerts fire, or until no alert fires if `names` is empty. */
function fires(servers: readonly PrometheusServer[], names: readonly string[]): Promise<void> {
  return onEach(servers, `the alerts ${names.join(', ') || '(none)'} fire`, async (server) => {
    const firing = [...(await server.firing())].filter((name) => name !== ABOUT_THE_HOST).sort()
    if (names.length === 0 ? firing.length === 0 : names.every((name) => firing.includes(name))) return true
    throw new Error(`firing: ${firing.join(', ')}`)
  })
}

async function onEach(
  servers: readonly PrometheusServer[],
  what: string,
  holds: (server: PrometheusServer) => Promise<boolean>,
): Promise<void> {
  for (const server of servers)
    await eventually(() => holds(server), { what: `Prometheus ${server.version}: ${what}`, ...POLLING })
}

function testRules(version: PrometheusVersion): void {
  const cases = readFileSync(alertTests, 'utf8')
  const alerts = Array.from(readFileSync(alertsFile, 'utf8').matchAll(/- alert: (\w+)/g), ([, name]) => name!)
  same(
    alerts.filter((name) => !cases.includes(`- alertname: ${name}\n`)),
    [],
    'alerts without a test case',
  )
  succeeded(promtool(version, ['test', 'rules', alertTests]))
}
