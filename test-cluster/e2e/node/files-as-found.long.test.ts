/**
 * Checks that commonly copied properties files and environments start a node that serves producers and groups. Only
 * ports, hosts and directories are changed.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorName } from '@kavka/protocol'
import { systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { NodeProcess } from '../../support/process/node-process.ts'
import { PartitionWriter } from '../../support/load/partition-writer.ts'

const environments = join(__dirname, '../../../packages/kavka/testdata/environments')
const TUTORIAL = `broker.id=1
listeners=PLAINTEXT://localhost:9092
log.dirs=/tmp/kafka-logs
num.partitions=3
`
const TUTORIAL_WITH_REMARKS = `broker.id=0
listeners=PLAINTEXT://localhost:9092
zookeeper.connect=localhost:2181
num.partitions=3
default.replication.factor=2
log.dirs=/tmp/kafka-logs
log.retention.hours=168  # 7 days
log.retention.bytes=-1  # unlimited
log.segment.bytes=1073741824  # 1GB
compression.type=producer  # as the producer sends it
min.insync.replicas=1
`
/** A properties file that lists no other node and does not set the replication factor of the offsets topic. */
const ONLY_CONTROLLER = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
log.dirs=/tmp/kafka-logs
`

/** Replaces each port consistently with a free one. */
async function onFreePorts(
  text: string,
): Promise<{ readonly text: string; readonly ports: ReadonlyMap<string, number> }> {
  const known = [...new Set(text.match(/(?<=:)\d{4,5}\b/g))]
  const free = await freePorts(known.length)
  const ports = new Map(known.map((port, index) => [port, free[index]!]))
  return { text: text.replaceAll(/(?<=:)\d{4,5}\b/g, (port) => String(ports.get(port))), ports }
}

async function isUsable(port: number): Promise<void> {
  const client = new ClusterClient(`localhost:${port}`)
  try {
    await client.createTopic('orders', { partitions: 1, replicationFactor: -1 })
    const writer = {
      topic: 'orders',
      partition: 0,
      name: 'w',
      recordsPerBatch: 1,
      valueBytes: 10,
      producer: null,
      nowMs: () => systemScheduler.monotonicMs(),
    }
    await new PartitionWriter(client, writer).run(1)
    expect(await client.listOffset('orders', 0, -1)).toBe(1)
    const connection = await client.anyConnection()
    await eventually(
      async () => {
        const found = await connection.requestInVersion('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
        return found.coordinators[0]!.errorCode === 0
      },
      { what: 'the group has a coordinator' },
    )
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }]
    await eventually(
      async () => {
        const committed = await connection.requestInVersion('OffsetCommit', 8, { groupId: 'g', topics })
        const code = committed.topics[0]!.partitions[0]!.errorCode
        if (code !== 0) throw new Error(errorName(code))
        return true
      },
      { what: 'the group commits' },
    )
    const fetched = await connection.requestInVersion('OffsetFetch', 8, { groups: [{ groupId: 'g', topics: null }] })
    expect(fetched.groups[0]!.topics[0]!.partitions[0]!.committedOffset).toBe(1)
  } finally {
    client.close()
  }
}

async function startedWith(file: string, environment: Readonly<Record<string, string>>, port: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'kavka-files-'))
  const propertiesFile = join(folder, 'server.properties')
  writeFileSync(propertiesFile, file.replaceAll('/tmp/kafka-logs', join(folder, 'data')))
  const node = new NodeProcess({ nodeId: 1, propertiesFile, logFile: join(folder, 'log') })
  try {
    node.launch({ ...environment, KAFKA_LOG_DIRS: join(folder, 'data') })
    await node.serving()
    await isUsable(port)
  } finally {
    await node.signal('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}

test.each([
  ['of a tutorial', TUTORIAL],
  ['of a tutorial with ZooKeeper and remarks', TUTORIAL_WITH_REMARKS],
  ['of an only controller', ONLY_CONTROLLER],
])(
  'the properties file %s',
  async (_, file) => {
    const { text, ports } = await onFreePorts(file)
    await startedWith(text, {}, ports.get('9092')!)
  },
  60_000,
)

test.each(['confluent-zookeeper', 'bitnami-kraft'])(
  'the environment %s',
  async (name) => {
    const { text, ports } = await onFreePorts(
      readFileSync(join(environments, `${name}.env`), 'utf8').replaceAll(/(?<=@|\/)(broker|kafka)(?=:)/g, 'localhost'),
    )
    const environment = Object.fromEntries(
      text
        .trim()
        .split('\n')
        .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
    )
    await startedWith('', environment, ports.get('9092')!)
  },
  60_000,
)
