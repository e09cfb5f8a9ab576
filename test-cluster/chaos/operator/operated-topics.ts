/**
 * K-OPERATOR: writes to the topics that the operator deletes and restores, and checks them. No acknowledged record may
 * be lost or appear under another topic, and a purge must erase every replica.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pauseMs } from '@kavka/chaos'
import { Consumer } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import type { ChaosCluster } from '../cluster/chaos-cluster.ts'
import { RecordLedger } from './record-ledger.ts'
import type { PlacedRecord } from './record-ledger.ts'

const PARTITIONS = [0, 1]
const FIRST_RECORDS = 20
const WRITE_EVERY_MS = 10
const WAIT_MS_MAX = 60_000

export class OperatedTopics {
  readonly violations: string[] = []
  readonly #cluster: ChaosCluster
  /** The topics that must be readable at the end of the run. */
  readonly #live = new Set<RecordLedger>()
  #serial = 0

  constructor(cluster: ChaosCluster) {
    this.#cluster = cluster
  }

  /** Creates a topic with some records. The name is new unless it is given. */
  async create(name = `operated-${this.#serial + 1}`): Promise<RecordLedger> {
    const topic = new RecordLedger(name, ++this.#serial)
    await this.#withClient((client) =>
      client.createTopic(name, { partitions: PARTITIONS.length, replicationFactor: 3 }),
    )
    this.#live.add(topic)
    await this.write(topic)
    return topic
  }

  /** Resolves when some more records are acknowledged. */
  write(topic: RecordLedger): Promise<void> {
    const count = topic.acknowledged.length + FIRST_RECORDS
    const what = `${topic.name} accepts writes`
    return this.whileWriting(topic, async () => {
      await eventually(() => topic.acknowledged.length >= count, { what, withinMs: WAIT_MS_MAX })
    })
  }

  /** Keeps a producer running during `action`. No other topic may take the name meanwhile. */
  whileWriting(topic: RecordLedger, action: () => Promise<unknown>): Promise<void> {
    return this.#withClient(async (client) => {
      const state = { isDone: false }
      const writing = (async () => {
        for (let turn = 0; !state.isDone; turn++) {
          // A failed write has an unknown outcome, so the ledger allows the record without requiring it.
          await writeOne(client, topic, turn % PARTITIONS.length).catch(() => {})
          await pauseMs(WRITE_EVERY_MS)
        }
      })()
      await action().finally(() => {
        state.isDone = true
        return writing
      })
    })
  }

  async verify(topic: RecordLedger): Promise<void> {
    await this.#read(topic).then(
      (read) => this.violations.push(...topic.judge(read)),
      (error: unknown) => this.violations.push(`${topic.name} cannot be read: ${String(error)}`),
    )
  }

  async verifyAll(): Promise<void> {
    for (const topic of this.#live) await this.verify(topic)
  }

  /** Checks that the records of a purged topic leave every disk. All nodes must be running. */
  async verifyErased(topic: RecordLedger): Promise<void> {
    this.#live.delete(topic)
    await eventually(() => this.#storedValues(topic).size === 0, {
      what: `the records of the purged topic ${topic.name} are erased`,
      withinMs: WAIT_MS_MAX,
      everyMs: 500,
    }).catch((error: unknown) => this.violations.push(String(error)))
  }

  /** For a topic that the metadata no longer knows. Its records need not be served, but they must still exist. */
  verifyKept(topic: RecordLedger): void {
    this.#live.delete(topic)
    this.violations.push(...topic.judgeStored(this.#storedValues(topic)))
  }

  #read({ name: topic }: RecordLedger): Promise<PlacedRecord[]> {
    return this.#withClient(async (client) => {
      const ends = await eventually(() => Promise.all(PARTITIONS.map((one) => client.listOffset(topic, one, -1))), {
        what: `${topic} has leaders`,
        withinMs: WAIT_MS_MAX,
      })
      const consumer = new Consumer({
        'bootstrap.servers': this.#cluster.bootstrap,
        'auto.offset.reset': 'earliest',
        'enable.auto.commit': 'false',
        'allow.auto.create.topics': 'false',
      })
      const read: PlacedRecord[] = []
      try {
        consumer.assign(PARTITIONS.map((partition) => ({ topic, partition })))
        const isAtEnd = async (): Promise<boolean> => {
          for (const { partition, offset, value } of await consumer.poll(200))
            read.push({ partition, offset, value: String(value) })
          return PARTITIONS.every((partition) => (consumer.position({ topic, partition }) ?? 0) >= ends[partition]!)
        }
        await eventually(isAtEnd, { what: `${topic} is read to its end`, withinMs: WAIT_MS_MAX })
      } finally {
        await consumer.close()
      }
      return read
    })
  }

  /** Searches the files of every directory whose path has an operated topic's name, whatever its suffix is. */
  #storedValues({ prefix }: RecordLedger): Set<string> {
    const { nodes, spareBroker } = this.#cluster.operated!
    const files = [...nodes, spareBroker]
      .flatMap(({ dataDirectory, spareDirectory }) => [dataDirectory, spareDirectory])
      .filter((directory) => existsSync(directory))
      .flatMap((directory) => filesBelow(directory))
      .filter((path) => path.includes('operated-'))
    const pattern = new RegExp(`${prefix}\\d+;`, 'g')
    return new Set(files.flatMap((path) => textOf(path).match(pattern) ?? []))
  }

  async #withClient<T>(use: (client: ClusterClient) => Promise<T>): Promise<T> {
    const client = new ClusterClient(this.#cluster.bootstrap)
    try {
      return await use(client)
    } finally {
      client.close()
    }
  }
}

async function writeOne(client: ClusterClient, topic: RecordLedger, partition: number): Promise<void> {
  const leader = await client.leader(topic.name, partition)
  if (leader === null) return
  const value = topic.nextValue()
  const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.from(value) }])
  const { responses } = await leader.connection.requestInVersion('Produce', 9, {
    acks: -1,
    timeoutMs: 4_000,
    topicData: [{ name: topic.name, partitionData: [{ index: partition, records }] }],
  })
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
  if (errorCode === 0) topic.acknowledged.push({ partition, offset: baseOffset, value })
}

/** A running node may rename or remove a directory during the search, which then starts again. */
function filesBelow(directory: string): string[] {
  try {
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || !existsSync(directory)) throw error
    return filesBelow(directory)
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'latin1')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return ''
  }
}
