/**
 * A group that consumes a topic on a dedicated cluster while records are produced. No record may be skipped as members
 * join and leave.
 */
import { Kafka, logLevel } from 'kafkajs'
import type { Producer } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { Member } from './member.ts'
import type { Client } from './member.ts'
import { ReadLog } from './read-log.ts'

const TOPIC = 'orders'
const GROUP = 'shop'
const PARTITIONS = 6
const WRITE_EVERY_MS = 50
const SERVING_MS = 60_000

export class ReadingGroup {
  readonly cluster: ProcessCluster
  readonly #producer: Producer
  readonly #log = new ReadLog()
  #members: Member[] = []

  private constructor(cluster: ProcessCluster, producer: Producer) {
    this.cluster = cluster
    this.#producer = producer
  }

  /** Runs a scenario and cleans up afterwards. */
  static async run(scenario: (group: ReadingGroup) => Promise<void>): Promise<void> {
    const cluster = await ProcessCluster.start()
    const kafka = new Kafka({
      brokers: cluster.bootstrap.split(','),
      logLevel: logLevel.NOTHING,
      retry: { retries: 50 },
    })
    const group = new ReadingGroup(cluster, kafka.producer())
    try {
      const admin = kafka.admin()
      await admin.connect()
      await admin.createTopics({
        waitForLeaders: false,
        topics: [{ topic: TOPIC, numPartitions: PARTITIONS, replicationFactor: 3 }],
      })
      await admin.disconnect()
      await group.#producer.connect()
      await scenario(group)
    } finally {
      await Promise.all(group.#members.map((member) => member.end('SIGKILL')))
      await group.#producer.disconnect()
      await cluster.dispose()
    }
  }

  /** Resolves when the new members have been assigned partitions. */
  async join(...clients: readonly Client[]): Promise<readonly Member[]> {
    const at = { bootstrap: this.cluster.bootstrap, topic: TOPIC, id: GROUP }
    const joining = clients.map(
      (client) => new Member(client, at, (partition, from, to) => this.#log.read(partition, from, to)),
    )
    this.#members.push(...joining)
    await eventually(() => joining.every((member) => member.hasPartitions), {
      what: 'the new members are assigned partitions',
      withinMs: 120_000,
      everyMs: 100,
    })
    return joining
  }

  async leave(member: Member): Promise<void> {
    this.#members = this.#members.filter((one) => one !== member)
    await member.end('SIGTERM')
  }

  /** Restarts a node while records are produced. */
  async restart(nodeId: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const writing = this.#write(10 * PARTITIONS)
    const node = this.cluster.node(nodeId)
    await node.signal(signal)
    node.launch()
    await node.serving(SERVING_MS)
    await writing
  }

  /** Produces more records and waits until the group has read them and all earlier ones. */
  async readsOn(when: string): Promise<void> {
    const written = await this.#write(PARTITIONS)
    const isRead = (): boolean => {
      for (const member of this.#members) member.assertAlive()
      return [...written].every(([partition, offset]) => this.#log.endOf(partition) > offset)
    }
    await eventually(isRead, { what: `the group reads everything ${when}`, withinMs: 90_000, everyMs: 100 })
  }

  /** Writes to the partitions round-robin. Returns the last offset of each. */
  async #write(count: number): Promise<Map<number, number>> {
    const written = new Map<number, number>()
    for (let at = 0; at < count; at++) {
      const partition = at % PARTITIONS
      const [sent] = await this.#producer.send({
        topic: TOPIC,
        acks: -1,
        messages: [{ partition, value: `order ${at}` }],
      })
      written.set(partition, Number(sent!.baseOffset))
      await new Promise((resolve) => setTimeout(resolve, WRITE_EVERY_MS))
    }
    return written
  }
}
