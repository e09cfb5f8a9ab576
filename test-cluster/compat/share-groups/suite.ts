import { KafkaClient, describeShareGroupOffsets } from '@kavka/client'
import { kafkaClasspath, runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { freshName, same, succeeded } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { RollingKillCluster } from '../transactions/rolling-kill-cluster.ts'
import { ShareReader } from './reader.ts'

const MEMBERS = 3

/** Runs several of Kafka's share consumers (KIP-932) in one group. */
export const shareGroupsSuite: CompatSuite = {
  name: 'share groups',
  pace: 'long',
  install: () => Promise.resolve(void kafkaClasspath()),
  checks: [
    { name: 'three members of one group get each record once', run: (bootstrap) => readSideBySide(bootstrap, 3000) },
    { name: 'every record is processed while brokers are killed', run: readWhileBrokersDie },
  ],
}

interface Work {
  /** The values of the records that a broker acknowledged to the producer. Each is a number. */
  readonly written: readonly string[]
  readonly received: readonly string[]
  readonly acknowledged: readonly string[]
}

async function readSideBySide(bootstrap: string, count: number): Promise<void> {
  const { written, received, acknowledged } = await readAll(bootstrap, count, 3000)
  same(received.toSorted(), written.toSorted(), 'the records that were received')
  same(new Set(acknowledged).size, acknowledged.length, 'how many records were acknowledged, each once')
}

async function readWhileBrokersDie(): Promise<void> {
  const cluster = await RollingKillCluster.start()
  try {
    const { written, received } = await cluster.killWhile('until it is done', (bootstrap) =>
      readAll(bootstrap, 12_000, 200),
    )
    const known = new Set(received)
    same(
      written.filter((number) => !known.has(number)),
      [],
      'records that were never received',
    )
  } finally {
    await cluster.dispose()
  }
}

/** Produces at a fixed rate and waits until the group has finished all records. */
async function readAll(bootstrap: string, count: number, perSecond: number): Promise<Work> {
  const [topic, group] = [freshName('jobs'), freshName('workers')]
  succeeded(
    await runTool('kafka-topics', ['--bootstrap-server', bootstrap, '--create', '--topic', topic, '--partitions', '2']),
  )
  const readers = Array.from({ length: MEMBERS }, () => new ShareReader(bootstrap, topic, group))
  const client = new KafkaClient({ 'bootstrap.servers': bootstrap })
  try {
    const written = await write(bootstrap, topic, count, perSecond)
    await eventually(
      async () => {
        const offsets = await describeShareGroupOffsets(client, group)
        return offsets.length === 2 && offsets.every(({ lag }) => lag === 0)
      },
      { what: 'the group has finished all records', withinMs: 120_000, everyMs: 500 },
    )
    return {
      written,
      received: readers.flatMap(({ received }) => received),
      acknowledged: readers.flatMap(({ acknowledged }) => acknowledged),
    }
  } catch (error) {
    throw new Error(`${String(error)}\n${readers.map(({ errors }) => errors).join('\n---\n')}`, { cause: error })
  } finally {
    for (const reader of readers) reader.kill()
    client.close()
  }
}

/** Returns the acknowledged records. Kafka's tool does not retry, so some writes fail when a broker dies. */
async function write(bootstrap: string, topic: string, count: number, perSecond: number): Promise<readonly string[]> {
  const told = succeeded(
    await runTool(
      'kafka-verifiable-producer',
      [
        '--bootstrap-server',
        bootstrap,
        '--topic',
        topic,
        '--max-messages',
        String(count),
        '--throughput',
        String(perSecond),
        '--acks',
        '-1',
      ],
      '',
      300_000,
    ),
  )
  const events = told
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line) as { readonly name: string; readonly value: string })
  return events.filter(({ name }) => name === 'producer_send_success').map(({ value }) => value)
}
