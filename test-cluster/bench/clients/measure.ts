/**
 * Measures the CPU time of Node.js clients against one node. Each measurement is a new process. It includes connecting
 * and warming up, but not loading the library. The first run installs the other libraries and compiles Confluent's.
 */
import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { freshName } from '../../compat/check.ts'
import { npmPackageHome } from '../../compat/npm-package.ts'
import { ReportingProgram } from '../../compat/reporting-program.ts'
import { builtKafkaJavascript } from '../../package/kafka-javascript.ts'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const root = resolve(import.meta.dirname, '../../..')
/** Installs each library if necessary, and returns the directory from which it resolves. */
const HOMES: Readonly<Record<string, () => string>> = {
  'client package': () => resolve(root, 'packages/libraries/client-api/dist/package'),
  'kavka/client': () => root,
  kafkajs: () => root,
  '@confluentinc/kafka-javascript': () => builtKafkaJavascript(root, { optimized: true }),
  '@platformatic/kafka': () => npmPackageHome('platformatic-kafka-2.20.0', '@platformatic/kafka@2.20.0'),
}
export const LIBRARIES = Object.keys(HOMES)
export const OWN_LIBRARIES = ['client package', 'kavka/client']
const PARTITIONS = 6

/** The arguments of `workload.mjs`. */
export interface Load {
  readonly workload: 'batches' | 'single' | 'consume' | 'idle'
  readonly title: string
  readonly records: number
  readonly valueBytes: number
  /** The records per call that fill the topic. kafkajs does not split a call that exceeds `max.message.bytes`. */
  readonly callRecords: number
  /** The time for which an idle consumer is measured. */
  readonly idleMs?: number
}

const SMALL = { valueBytes: 100, callRecords: 1_000 }
const LARGE = { valueBytes: 10_000, callRecords: 100 }
const SINGLE = 'produce, 1 record per call, 100 callers'
export const LOADS: Readonly<Record<'small' | 'large', readonly Load[]>> = {
  small: [
    { ...SMALL, workload: 'batches', title: 'produce, 1,000 records per call', records: 300_000 },
    { ...SMALL, workload: 'single', title: SINGLE, records: 10_000 },
    { ...SMALL, workload: 'consume', title: 'consume', records: 500_000 },
    { ...SMALL, workload: 'idle', title: 'idle consumer', records: 1_000, idleMs: 30_000 },
  ],
  large: [
    { ...LARGE, workload: 'batches', title: 'produce, 100 records per call', records: 10_000 },
    { ...LARGE, workload: 'single', title: SINGLE, records: 3_000 },
    { ...LARGE, workload: 'consume', title: 'consume', records: 20_000 },
  ],
}

interface Usage {
  readonly cpuUs: number
  readonly elapsedUs: number
}

export interface Sample {
  readonly library: string
  readonly load: Load
  /** For each record, or for each second of an idle consumer. */
  readonly cpuUs: number
}

export async function measureClients(
  libraries: readonly string[],
  loads: readonly Load[],
  rounds: number,
): Promise<Sample[]> {
  for (const library of libraries) HOMES[library]!()
  const samples: Sample[] = []
  const cluster = await ProcessCluster.start({ nodes: 1, properties: { 'min.insync.replicas': '1' } })
  const client = new ClusterClient(cluster.bootstrap)
  /** All libraries read the same topic, because the size of its batches affects their CPU time. */
  const filled = new Map<Load, string>()
  try {
    for (const load of loads.filter(({ workload }) => workload === 'consume' || workload === 'idle')) {
      filled.set(load, await newTopic())
      await run('kavka/client', { ...load, workload: 'batches' }, cluster.bootstrap, filled.get(load)!)
    }
    const turnsOf = (some: readonly Load[]) =>
      Array.from({ length: rounds }, () => some.flatMap((load) => libraries.map((one) => [one, load] as const))).flat()
    const measureBusyClients = async (): Promise<void> => {
      for (const turn of turnsOf(loads.filter(({ workload }) => workload !== 'idle'))) await measure(...turn)
    }
    // Idle consumers need almost a minute and little CPU time, so all their rounds run beside the other workloads.
    const idlers = turnsOf(loads.filter(({ workload }) => workload === 'idle'))
    await Promise.all([measureBusyClients(), ...idlers.map((turn) => measure(...turn))])
    return samples
  } finally {
    client.close()
    await cluster.dispose()
  }

  async function newTopic(): Promise<string> {
    const topic = freshName('clients')
    await client.createTopic(topic, { partitions: PARTITIONS, replicationFactor: 1 })
    return topic
  }

  async function measure(library: string, load: Load): Promise<void> {
    const topic = filled.get(load) ?? (await newTopic())
    const usage = await run(library, load, cluster.bootstrap, topic)
    const ends = await Promise.all(Array.from({ length: PARTITIONS }, (_, at) => client.listOffset(topic, at, -1)))
    const stored = ends.reduce((sum, end) => sum + end)
    assert(stored === load.records, `${library} sent ${load.records} records, but the topic has ${stored}`)
    const seconds = usage.elapsedUs / 1e6
    const cpuUs = usage.cpuUs / (load.workload === 'idle' ? seconds : load.records)
    samples.push({ library, load, cpuUs })
    console.error(
      `${library}: ${load.title}, ${load.valueBytes} bytes: ${cpuUs.toFixed(2)} µs (${seconds.toFixed(1)} s)`,
    )
  }
}

async function run(library: string, load: Load, bootstrap: string, topic: string): Promise<Usage> {
  const args = [library, HOMES[library]!(), bootstrap, topic, JSON.stringify(load)]
  const program = new ReportingProgram<Usage>(new URL('workload.mjs', import.meta.url), args, [process.execPath])
  try {
    return await eventually(
      () => {
        if (program.reports.length === 0) program.assertRunning()
        return program.reports[0]
      },
      { what: `${library} ends the workload ${load.workload}`, withinMs: 600_000, fatal: () => program.hasExited },
    )
  } finally {
    program.signal('SIGKILL')
  }
}
