/** Measures one side: the steady state with and without monitoring, and then a rolling restart. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Producer } from '@kavka/client'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { addressOf } from '../compare/clusters/compared-cluster.ts'
import type { ComparedCluster } from '../compare/clusters/compared-cluster.ts'
import { isWhole, untilClusterReady } from '../compare/clusters/whole-cluster.ts'
import { Latencies } from '../latencies.ts'
import { usageOf } from '../process-usage.ts'
import type { StallProbe } from '../stall-probe.ts'
import { CommittingGroups } from './committing-groups.ts'
import { SCRAPE_INTERVAL_MS, scrapeAll, watchConsole } from './monitoring.ts'
import { createTopics, TIMEOUT_MS, untilAllPartitions } from './topics.ts'

const WRITTEN = 'orders'
const WRITE_INTERVAL_MS = 5

export interface Run {
  readonly cluster: ComparedCluster
  /** Null for Kafka, which has no HTTP port and no event loop. */
  readonly kavka: { readonly urls: readonly string[]; readonly probe: StallProbe } | null
  readonly partitions: number
  readonly groups: number
  readonly rounds: number
  readonly restarts: number
  readonly warmUpMs: number
  readonly report: (row: string, value: number) => void
}

export async function measure(run: Run): Promise<void> {
  const { cluster, kavka, report } = run
  for (const nodeId of cluster.nodeIds) cluster.launch(nodeId)
  await untilClusterReady(cluster)
  const client = new ClusterClient(cluster.bootstrap)
  await client.createTopic(WRITTEN, { partitions: 3, replicationFactor: 3 })
  const groups = new CommittingGroups(client, await createTopics(client, cluster.bootstrap, run.partitions), run.groups)
  await groups.start()
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'linger.ms': '0' })
  await whileMonitored(run, writeDuring(producer, sleep(run.warmUpMs)))
  for (let round = 0; round < run.rounds; round++) await measureSteadyState(run, producer)
  const restartAll = async (): Promise<void> => {
    for (const nodeId of cluster.nodeIds.slice(0, run.restarts)) {
      const latencies = await writeDuring(producer, restart(run, nodeId, groups))
      report('restart: slowest write, s', latencies.at(1) / 1000)
    }
  }
  await whileMonitored(run, restartAll())
  const log = cluster.nodeIds.map((nodeId) => cluster.log(nodeId)).join('')
  if (kavka !== null) report('brokers reported as degraded', log.split('"broker-degraded"').length - 1)
  groups.stop()
  await producer.close()
  client.close()
}

async function measureSteadyState({ cluster, kavka, report }: Run, producer: Producer): Promise<void> {
  const p99During = async (work: Promise<unknown>) => (await writeDuring(producer, work)).at(0.99)
  kavka?.probe.takeLongestMs()
  report('produce p99, ms', await p99During(sleep(SCRAPE_INTERVAL_MS)))
  if (kavka !== null) {
    const scrapes = scrapeAll(kavka.urls)
    report('produce p99 with scrapes, ms', await p99During(scrapes))
    const both = Promise.all([scrapeAll(kavka.urls), watchConsole(kavka.urls[0]!)])
    report('produce p99 with scrapes and the console, ms', await p99During(both))
    report('slowest scrape, s', (await scrapes) / 1000)
    report('longest event-loop tick, ms', kavka.probe.takeLongestMs())
  }
  report(
    'memory of the largest node, MB',
    Math.max(...cluster.nodeIds.map((id) => usageOf(cluster.pid(id)).rssMegabytes)),
  )
}

async function restart({ cluster, kavka, report }: Run, nodeId: number, groups: CommittingGroups): Promise<void> {
  const own = new ClusterClient(addressOf(cluster, nodeId))
  const peer = new ClusterClient(addressOf(cluster, (nodeId % cluster.nodeIds.length) + 1))
  kavka?.probe.takeLongestMs()
  const signaledMs = performance.now()
  await cluster.end(nodeId, 'SIGTERM')
  report('restart: SIGTERM to exit, s', (performance.now() - signaledMs) / 1000)
  cluster.launch(nodeId)
  const reconnected = groups.reconnect()
  await eventually(async () => (await own.metadata([])).brokers.some((broker) => broker.nodeId === nodeId), {
    what: `node ${nodeId} serves clients`,
    withinMs: TIMEOUT_MS,
    everyMs: 100,
  })
  const servingMs = Date.now()
  await untilAllPartitions(peer, 'all replicas are in sync', isWhole)
  report('restart: SIGTERM to full ISRs, s', (performance.now() - signaledMs) / 1000)
  await reconnected
  // Kafka returns the leaderships only every five minutes.
  if (kavka !== null) {
    await untilAllPartitions(peer, 'the preferred replicas lead', (one) => one.leaderId === one.replicaNodes[0])
    await sleep(2_000)
    const longestMs = kavka.probe.takeLongestMs(({ pid, endMs }) => pid !== cluster.pid(nodeId) || endMs > servingMs)
    report('restart: longest tick outside startup, ms', longestMs)
  }
  own.close()
  peer.close()
}

/** Ignores failed HTTP requests, because a node may be down. */
async function whileMonitored({ kavka }: Run, work: Promise<unknown>): Promise<void> {
  const done = new AbortController()
  const monitor = async (urls: readonly string[]): Promise<void> => {
    while (!done.signal.aborted) await Promise.allSettled([scrapeAll(urls), watchConsole(urls[0]!)])
  }
  await Promise.all([work.finally(() => done.abort()), kavka && monitor(kavka.urls)])
}

/** Writes to all three leaders at a fixed rate, so that a stall delays every record that is due during it. */
async function writeDuring(producer: Producer, work: Promise<unknown>): Promise<Latencies> {
  const latencies = new Latencies()
  const writes: Promise<void>[] = []
  const timer = setInterval(() => {
    const sentMs = performance.now()
    const record = { topic: WRITTEN, partition: writes.length % 3, key: null, value: Buffer.alloc(100) }
    writes.push(producer.send(record).then(() => latencies.add(performance.now() - sentMs)))
  }, WRITE_INTERVAL_MS)
  await work.finally(() => clearInterval(timer))
  await Promise.all(writes)
  return latencies
}
