// `npm run bench -- tiering [--only tiering|backup] [--megabytes N] [--rounds N] [--profile DIRECTORY]`: the cost of
// uploads and the speed of reads and restores, with one node and a real S3 server on loopback. It ends with the
// metadata of a simulated petabyte.
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { alterConfigs, KafkaClient } from '@kavka/client'
import { Signal, systemScheduler } from '@kavka/kernel'
import { createRestorePoint, startRestore, waitForRestore } from '@kavka/operations'
import { ConfigResourceType, uuidFromBytes } from '@kavka/protocol'
import { S3Server } from '../support/bucket/s3-server.ts'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { consumeLoad } from './load/consume-load.ts'
import { usageOf } from './process-usage.ts'
import { produceLoad } from './load/produce-load.ts'

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '256' },
    rounds: { type: 'string', default: '3' },
    profile: { type: 'string' },
    only: { type: 'string' },
  },
})
if (![undefined, 'tiering', 'backup'].includes(values.only)) throw new Error('--only must be tiering or backup')
/** A single reader has no time limit, because the next one would otherwise find its records in the cache. */
const READ_SECONDS = 8
const PAGE_CACHE = '9223372036854775807'
const LATENCIES_MS = [0, 100]
/** Four times the default cache, so that a second reader finds nothing in it. */
const HISTORY_BYTES = 512 * 2 ** 20
const READERS = 100
const WAIT = { withinMs: 300_000, everyMs: 250 }
const REMOTE = 'kafka_server_brokertopicmetrics_remote'
const TIERED = { 'remote.storage.enable': 'true' }
const EARLIEST_LOCAL = -4
const EARLIEST_PENDING_UPLOAD = -6
const RECORD_BYTES = 1_024
const SEGMENT_BYTES = 16 * 2 ** 20

const store = await S3Server.start({ proxy: true })
const properties = {
  ...store.properties('bench'),
  'remote.log.manager.task.interval.ms': '500',
  // A round lasts seconds, and the uploads must compete with its producers.
  'kavka.backup.interval.ms': '1000',
  'kavka.topic.trash.retention.ms': '0',
  'log.segment.delete.delay.ms': '0',
}
const profiler = `--cpu-prof --cpu-prof-interval=5000 --cpu-prof-dir=${values.profile}`
const launching = () => (values.profile === undefined ? {} : { environment: { NODE_OPTIONS: profiler } })
const cluster = await ProcessCluster.start({ nodes: 1, properties, launching })
const { bootstrap } = cluster
const client = new ClusterClient(bootstrap)
const admin = new KafkaClient({ 'bootstrap.servers': bootstrap })
const usage = () => usageOf(cluster.node(1).pid)
try {
  // The backup comes first, because it would also upload the topics of the other measurements.
  if (values.only !== 'tiering') await measureBackup()
  if (values.only !== 'backup') {
    await measureUploads()
    await measureReads()
  }
} finally {
  client.close()
  admin.close()
  // A node writes its profile only at a clean exit.
  if (values.profile !== undefined) await cluster.node(1).signal('SIGTERM')
  await cluster.dispose()
  await store.stop()
}
const petabyte = fileURLToPath(new URL('../../packages/features/tiering/bench/petabyte.mjs', import.meta.url))
if (values.only !== 'backup') execFileSync(process.execPath, [petabyte], { stdio: 'inherit' })

interface Sample {
  readonly rate: number
  readonly cost: number
}

/** The CPU time includes the restore point after the producers stop. A restore lasts until its topic serves. */
async function measureBackup(): Promise<void> {
  const cases = [null, ...LATENCIES_MS].map((latencyMs) => ({
    latencyMs,
    writes: [] as Sample[],
    restores: [] as Sample[],
  }))
  const enable = (isOn: boolean) =>
    alterConfigs(admin, { type: ConfigResourceType.BROKER, name: '' }, [['kavka.backup.enable', String(isOn)]])
  for (let round = 0; round <= Number(values.rounds); round++) {
    for (const [index, { latencyMs, writes, restores }] of cases.entries()) {
      const topic = await createTopic(`backup-${round}-${index}`, 2, {})
      store.proxy.latencyMs = latencyMs ?? 0
      await enable(latencyMs !== null)
      const before = usage().cpuSeconds
      const load = await produce(topic, round === 0 ? SEGMENT_BYTES : Number(values.megabytes) * 1e6)
      if (latencyMs !== null) await createRestorePoint(admin)
      if (round > 0) writes.push(sampleOf(load, before))
      await enable(false)
      const restore = latencyMs === null ? null : await measureRestore(topic)
      if (round > 0 && restore !== null) restores.push(restore)
      await client.deleteTopics([topic])
    }
  }
  const medianOf = (samples: readonly Sample[], field: keyof Sample) => median(samples.map((one) => one[field]))
  console.log(
    `Backup every second and restore of two partitions, medians of ${values.rounds} alternating rounds of ${values.megabytes} MB`,
  )
  console.table(
    cases.map(({ latencyMs, writes, restores }) => ({
      backup: latencyMs === null ? 'off' : `+${latencyMs} ms`,
      'produce MB/s': `${medianOf(writes, 'rate').toFixed(0)} (${writes.map(({ rate }) => rate.toFixed(0)).join(', ')})`,
      ratio: (medianOf(writes, 'rate') / medianOf(cases[0]!.writes, 'rate')).toFixed(2),
      'CPU s/GB': medianOf(writes, 'cost').toFixed(2),
      'restore MB/s': latencyMs === null ? '' : medianOf(restores, 'rate').toFixed(0),
      'restore CPU s/GB': latencyMs === null ? '' : medianOf(restores, 'cost').toFixed(2),
    })),
  )
}

async function measureRestore(name: string): Promise<Sample> {
  const [before, startedMs, newName] = [usage().cpuSeconds, performance.now(), `${name}-restored`]
  const begun = await startRestore(admin, { restoreId: uuidFromBytes(randomBytes(16)), topics: [{ name, newName }] })
  const { sizeBytes } = (await waitForRestore(admin, begun))!
  const sample = sampleOf({ bytes: sizeBytes, seconds: (performance.now() - startedMs) / 1_000 }, before)
  await client.deleteTopics([newName])
  return sample
}

function sampleOf({ bytes, seconds }: { bytes: number; seconds: number }, cpuSecondsBefore: number): Sample {
  return { rate: bytes / 1e6 / seconds, cost: (usage().cpuSeconds - cpuSecondsBefore) / (bytes / 1e9) }
}

/** The CPU time includes the uploads that remain when the producers stop. */
async function measureUploads(): Promise<void> {
  const cases = [null, ...LATENCIES_MS].map((latencyMs) => ({
    latencyMs,
    rates: [] as number[],
    costs: [] as number[],
    shares: [] as number[],
  }))
  for (let round = 0; round <= Number(values.rounds); round++) {
    for (const [index, { latencyMs, rates, costs, shares }] of cases.entries()) {
      const topic = await createTopic(`produce-${round}-${index}`, 2, latencyMs === null ? {} : TIERED)
      store.proxy.latencyMs = latencyMs ?? 0
      const before = usage().cpuSeconds
      const load = await produce(topic, round === 0 ? 4 * SEGMENT_BYTES : Number(values.megabytes) * 1e6)
      if (latencyMs !== null) await eventually(() => isUploaded(topic), { what: 'the uploads end', ...WAIT })
      // The first round only warms the node up.
      if (round === 0) continue
      costs.push((usage().cpuSeconds - before) / (load.bytes / 1e9))
      rates.push(load.bytes / 1e6 / load.seconds)
      shares.push((await metric(`${REMOTE}logsizebytes{topic="${topic}"}`)) / load.bytes)
    }
  }
  console.log(`Produce, medians of ${values.rounds} alternating rounds of ${values.megabytes} MB`)
  console.table(
    cases.map(({ latencyMs, rates, costs, shares }) => ({
      uploads: latencyMs === null ? 'none' : `+${latencyMs} ms`,
      'MB/s': `${median(rates).toFixed(0)} (${rates.map((rate) => rate.toFixed(0)).join(', ')})`,
      ratio: (median(rates) / median(cases[0]!.rates)).toFixed(2),
      'CPU s/GB': median(costs).toFixed(2),
      'share uploaded': median(shares).toFixed(2),
    })),
  )
}

async function measureReads(): Promise<void> {
  store.proxy.latencyMs = 0
  const topic = await createTopic('history', 1, { ...TIERED, 'local.retention.ms': '1000' })
  await produce(topic, HISTORY_BYTES)
  const end = await client.listOffset(topic, 0, -1)
  const isRemote = async () => (await client.listOffset(topic, 0, EARLIEST_LOCAL)) === end
  await eventually(isRemote, { what: 'the records leave the disk', ...WAIT })
  for (const readers of [1, READERS]) {
    const rows = []
    for (const latencyMs of LATENCIES_MS) {
      store.proxy.latencyMs = latencyMs
      const [before, downloadedBefore] = [usage(), await metric(`${REMOTE}fetchbytes_total`)]
      let peakMegabytes = 0
      const sampler = setInterval(() => (peakMegabytes = Math.max(peakMegabytes, usage().rssMegabytes)), 50)
      const connecting = new Signal()
      const connected = async (): Promise<void> => {
        connecting.notify()
        await connecting.until(() => connecting.count === readers, systemScheduler, WAIT.withinMs)
      }
      const read = (_: unknown, index: number) =>
        consumeLoad({
          bootstrap,
          topic,
          connected,
          secondsMax: readers === 1 ? Infinity : READ_SECONDS,
          fromOffset: Math.floor((end * index) / readers),
        })
      const loads = await Promise.all(Array.from({ length: readers }, read)).finally(() => clearInterval(sampler))
      const bytes = loads.reduce((sum, load) => sum + load.bytes, 0)
      rows.push({
        readers,
        latency: `+${latencyMs} ms`,
        'MB/s': (bytes / 1e6 / Math.max(...loads.map((load) => load.seconds))).toFixed(0),
        'CPU s/GB': ((usage().cpuSeconds - before.cpuSeconds) / (bytes / 1e9)).toFixed(2),
        'downloaded / read': (((await metric(`${REMOTE}fetchbytes_total`)) - downloadedBefore) / bytes).toFixed(2),
        'RSS MB before, peak': `${before.rssMegabytes.toFixed(0)}, ${peakMegabytes.toFixed(0)}`,
        'cache MB': ((await metric('kavka_remote_cache_bytes')) / 1e6).toFixed(0),
      })
    }
    console.log('Reads of one partition from the bucket, with each reader at its own offset')
    console.table(rows)
  }
}

async function createTopic(name: string, partitions: number, own: Readonly<Record<string, string>>): Promise<string> {
  const configs = { 'segment.bytes': String(SEGMENT_BYTES), 'flush.messages': PAGE_CACHE, ...own }
  await client.createTopic(name, { partitions, replicationFactor: 1, configs })
  return name
}

/** Writes a volume instead of a duration, so that the share of closed segments does not depend on the host's speed. */
async function produce(topic: string, bytesMin: number): Promise<{ bytes: number; seconds: number }> {
  const options = { bootstrap, topic, recordBytes: RECORD_BYTES, batchBytes: 2 ** 17, inFlight: 5 }
  const total = { bytes: 0, seconds: 0 }
  while (total.bytes < bytesMin) {
    const { bytes, seconds } = await produceLoad({ ...options, acks: -1, seconds: 1 })
    total.bytes += bytes
    total.seconds += seconds
  }
  return total
}

/** A scrape would cost the node too much CPU time here. Only the active segments may remain. */
async function isUploaded(topic: string): Promise<boolean> {
  for (const { partitionIndex } of await client.partitions(topic)) {
    const [pending, end] = await Promise.all(
      [EARLIEST_PENDING_UPLOAD, -1].map((time) => client.listOffset(topic, partitionIndex, time)),
    )
    if ((end! - pending!) * RECORD_BYTES > SEGMENT_BYTES) return false
  }
  return true
}

async function metric(series: string): Promise<number> {
  const lines = (await (await fetch(`${cluster.httpAddress(1)}/metrics`)).text()).split('\n')
  return Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length) ?? 0)
}

function median(figures: readonly number[]): number {
  return figures.toSorted((a, b) => a - b)[Math.floor(figures.length / 2)]!
}
