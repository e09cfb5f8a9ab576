/** A cluster with a light write load on the topic `orders`, and a Prometheus that evaluates the shipped rules. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { Producer } from '@kavka/client'
import { alertsFile } from '../../compat/monitoring/shipped-queries.ts'
import { withPrometheus } from '../../compat/prometheus/prometheus-server.ts'
import type { PrometheusServer } from '../../compat/prometheus/prometheus-server.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import type { ProcessClusterOptions } from '../../support/process/process-cluster.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

const PARTITIONS = 3
const WRITE_INTERVAL_MS = 200
const POLLING = { withinMs: 9 * 60_000, everyMs: 1_000 }
/** This alert is about the host that runs the scenario. */
const IGNORED = 'KafkaDiskFillsUp'

export async function withMonitoredCluster(
  options: ProcessClusterOptions,
  body: (monitored: MonitoredCluster) => Promise<void>,
): Promise<void> {
  const cluster = await ProcessCluster.start({
    ...options,
    properties: { 'num.partitions': String(PARTITIONS), ...options.properties },
  })
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
  const config = {
    global: { scrape_interval: '5s', evaluation_interval: '5s' },
    rule_files: [alertsFile],
    scrape_configs: [
      {
        job_name: 'kavka',
        static_configs: cluster.ports.map(({ host, http }, index) => ({
          targets: [`${host}:${http}`],
          labels: { instance: `node-${index + 1}` },
        })),
      },
    ],
  }
  let writes: NodeJS.Timeout | undefined
  try {
    await withPrometheus(cluster.directory, JSON.stringify(config), async (prometheus) => {
      const monitored = new MonitoredCluster(cluster, prometheus, producer)
      await monitored.kavka('topic create orders')
      let count = 0
      const write = () =>
        producer.deliver({ topic: 'orders', partition: count++ % PARTITIONS, value: Buffer.alloc(100) }, () => {})
      writes = setInterval(write, WRITE_INTERVAL_MS)
      await monitored.until(
        `count(kafka_server_brokertopicmetrics_messagesin_total{topic="orders"} > 0) == ${cluster.nodes.length}`,
      )
      await body(monitored)
    })
  } finally {
    clearInterval(writes)
    producer.abort()
    await cluster.dispose()
  }
}

class MonitoredCluster {
  readonly cluster: ProcessCluster
  readonly producer: Producer
  readonly #prometheus: PrometheusServer

  constructor(cluster: ProcessCluster, prometheus: PrometheusServer, producer: Producer) {
    this.cluster = cluster
    this.#prometheus = prometheus
    this.producer = producer
  }

  async kavka(line: string): Promise<void> {
    const { status, stderr } = await runKavka(this.cluster.bootstrap, line)
    assert.equal(status, 0, `kavka ${line}: ${stderr}`)
  }

  /** The consumer reads `orders` until the scenario exits. */
  async startConsumer(): Promise<void> {
    const line = `consume orders --group shop --brokers ${this.cluster.bootstrap}`
    const consumer = spawn(process.execPath, [kavkaCommand, ...line.split(' ')], { stdio: 'ignore' })
    process.once('exit', () => consumer.kill('SIGKILL'))
    await this.until('kafka_consumergroup_lag{consumergroup="shop"}')
  }

  /** Waits until the query has a result. */
  async until(query: string): Promise<void> {
    await eventually(async () => (await this.#prometheus.query(query)).length > 0, { what: query, ...POLLING })
  }

  /** Resolves when the node is ready and Prometheus has scraped its new process. */
  async restart(nodeId: number, signal: NodeJS.Signals, environment: Record<string, string> = {}): Promise<void> {
    const node = this.cluster.node(nodeId)
    await node.signal(signal)
    const stoppedSeconds = Date.now() / 1_000
    node.launch(environment)
    await node.serving()
    await eventually(async () => (await fetch(`${this.cluster.httpAddress(nodeId)}/readyz`)).ok, {
      what: `node ${nodeId} is ready`,
      ...POLLING,
    })
    await this.until(`timestamp(kavka_build_info{instance="node-${nodeId}"}) > ${stoppedSeconds}`)
  }

  /** Waits until these alerts fire, and checks that each has one matching summary and that no other has ever fired. */
  async raises(expected: Readonly<Record<string, RegExp>>): Promise<void> {
    for (const [name, pattern] of Object.entries(expected)) {
      await this.until(`ALERTS{alertname="${name}", alertstate="firing"}`)
      const summaries = (await this.#prometheus.alerts())
        .filter(({ labels, state }) => labels.alertname === name && state === 'firing')
        .map(({ annotations }) => annotations.summary)
      console.log(`${name}: ${summaries.join(' | ')}`)
      assert.equal(summaries.length, 1)
      assert.match(summaries[0]!, pattern)
    }
    const known = [IGNORED, ...Object.keys(expected)].join('|')
    assert.deepEqual(
      await this.#prometheus.query(`last_over_time(ALERTS{alertstate="firing", alertname!~"${known}"}[1h])`),
      [],
    )
  }

  /** Waits until no alert is pending or firing, apart from `lasting`. */
  async settles(...lasting: string[]): Promise<void> {
    await this.until(`absent(ALERTS{alertname!~"${[IGNORED, ...lasting].join('|')}"})`)
  }
}
