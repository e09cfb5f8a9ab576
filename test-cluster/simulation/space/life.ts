/**
 * A scripted life of a cluster that uses every feature that stores data. A step that throws a ClientError or returns a
 * problem is repeated, so each step tolerates the effects of its earlier attempts.
 */
import {
  alterConfigs,
  alterQuotas,
  alterReassignments,
  Consumer,
  createAcls,
  createPartitions,
  deleteRecords,
  describeLogDirs,
  fetchCommitted,
  NON_MEMBER,
  offsetsAt,
  OffsetTime,
  Producer,
  ShareConsumer,
  throwFirstError,
} from '@kavka/client'
import type { ClientDeps, KafkaClient } from '@kavka/client'
import { ConfigResourceType, ErrorCode, nodeId, uuidFromBytes } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { AUTHORIZER } from '../link/link-load.ts'
import { operatorSettingsOf } from '../operator/operator-settings.ts'
import type { Scene } from '../operator/scene.ts'
import { problemOf } from './acknowledged-records.ts'
import type { AcknowledgedRecords } from './acknowledged-records.ts'
import { ensureNoTopic, ensureTopic, spreadOver } from './ballast.ts'

/** These settings only turn features on, or fit an internal topic to the cluster. */
export function featureSettings(nodeCount: number): Record<string, string> {
  return {
    ...AUTHORIZER,
    'kavka.bucket.url': 's3://bucket/test',
    'kavka.backup.enable': 'true',
    'kavka.schema.registry.enable': 'true',
    'kavka.schema.registry.allow.anonymous': 'true',
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': String(nodeCount),
    'share.coordinator.state.topic.min.isr': nodeCount < 3 ? '1' : '2',
  }
}

const ORDERS = { topic: 'orders', partition: 0 }
const SECOND_DIRECTORY = '/data2'
const ROLLING = { 'segment.ms': '1' }
/** Each has one partition with a replica on every node. */
const TOPICS = {
  payments: {},
  ledger: {},
  mistake: {},
  rolled: ROLLING,
  states: { ...ROLLING, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
  tiered: { ...ROLLING, 'remote.storage.enable': 'true', 'local.retention.ms': '1' },
}
const POLL_MS = 10_000
/** Longer than `log.flush.offset.checkpoint.interval.ms`. */
const IDLE_MS = 65_000

export interface LifeDependencies {
  readonly scene: Scene
  readonly kafka: KafkaClient
  readonly clientDeps: ClientDeps
  readonly records: AcknowledgedRecords
}

export class Life {
  readonly #scene: Scene
  readonly #kafka: KafkaClient
  readonly #clientDeps: ClientDeps
  readonly #records: AcknowledgedRecords
  /** The parts of steps that must not be repeated. */
  readonly #done = new Set<string>()
  #valueCount = 0
  /** The offset of `ORDERS` that each group has committed. */
  readonly #committed = new Map<string, number>()

  readonly steps: Readonly<Record<string, () => Promise<unknown>>> = {
    'create topics': () => this.#create(),
    produce: () => this.#produce(),
    'add partitions': () => this.#addPartitions(),
    'roll segments': () => this.#fill('rolled'),
    'commit offsets': () => this.#consume(),
    transactions: () => this.#transact(),
    'share group': () => this.#share(),
    'configs and ACLs': () => this.#configure(),
    'register a schema': () => this.#registerSchema(),
    'delete records': () => this.#trim(),
    compact: () => this.#compact(),
    'delete a topic': () => this.#delete(),
    'restore from the trash': () => this.#undelete(),
    reassign: () => this.#reassign(),
    'tier a topic': () => this.#tier(),
    'restore from the backup': () => this.#restore(),
    checkpoints: () => this.#idle(),
    'clean shutdown': () => this.#stop('clean'),
    'start with a second directory': () => this.#addDirectory(),
    'move a replica between directories': () => this.#move(),
    'start after a power failure': () => this.#losePower(),
  }

  constructor({ scene, kafka, clientDeps, records }: LifeDependencies) {
    this.#scene = scene
    this.#kafka = kafka
    this.#clientDeps = clientDeps
    this.#records = records
  }

  /** Describes a committed offset that its group does not get, or returns null. */
  async firstLostOffset(): Promise<string | null> {
    for (const [group, offset] of this.#committed) {
      const [found] = await fetchCommitted(this.#kafka, group, [ORDERS], { timeoutMs: 3_000, requireStable: false })
      if ((found?.offset ?? -1) < offset) return `group ${group} has offset ${found?.offset} instead of ${offset}`
    }
    return null
  }

  get #members() {
    return this.#scene.hosts.members
  }

  #properties(properties: Readonly<Record<string, string>> = {}): Record<string, string> {
    return { 'bootstrap.servers': this.#scene.cluster.bootstrapServers, ...properties }
  }

  #value(): Buffer {
    return Buffer.from(`value ${this.#valueCount++}`)
  }

  async #once(part: string, work: () => Promise<unknown>): Promise<void> {
    if (this.#done.has(part)) return
    await work()
    this.#done.add(part)
  }

  async #create(): Promise<string | null> {
    await ensureTopic(this.#kafka, 'orders', spreadOver(this.#members))
    await ensureTopic(this.#kafka, 'moved', [this.#members.slice(0, 2)])
    for (const [topic, configs] of Object.entries(TOPICS))
      await ensureTopic(this.#kafka, topic, [this.#members], configs)
    return this.#scene.hosts.problem()
  }

  /** Writes three records. */
  #fill(topic: string, key: Buffer | null = null): Promise<void> {
    return this.#once(`fill ${topic}`, async () => {
      for (let index = 0; index < 3; index++) {
        await this.#scene.sleep(5)
        // Compaction can remove the earlier records as soon as this one arrives.
        if (key !== null) this.#records.forget(topic)
        await this.#records.write({ topic, partition: 0 }, this.#value(), key)
      }
    })
  }

  /** An idempotent producer. Small writes to several logs at once go through the journal. */
  async #produce(): Promise<void> {
    const producer = new Producer(this.#properties(), this.#clientDeps)
    const targets = [
      ...this.#members.map((_, partition) => ({ ...ORDERS, partition })),
      { ...ORDERS, topic: 'payments' },
    ]
    try {
      for (let round = 0; round < 3; round++)
        await Promise.all(
          targets.map(async (target) => {
            const value = this.#value()
            this.#records.add(await producer.send({ ...target, key: null, value }), value)
          }),
        )
    } finally {
      producer.abort()
    }
  }

  async #addPartitions(): Promise<void> {
    const outcomes = await createPartitions(this.#kafka, [{ name: 'payments', count: 2 }])
    throwFirstError(outcomes.filter(({ errorCode }) => errorCode !== ErrorCode.INVALID_PARTITIONS))
    await this.#records.write({ topic: 'payments', partition: 1 }, this.#value())
  }

  async #consume(): Promise<string | null> {
    const properties = { 'group.id': 'readers', 'auto.offset.reset': 'earliest', 'enable.auto.commit': 'false' }
    const consumer = new Consumer(this.#properties(properties), this.#clientDeps)
    try {
      consumer.subscribe([ORDERS.topic])
      if ((await consumer.poll(POLL_MS)).length === 0) return 'the consumer gets no records'
      for (const offset of [1, 2]) {
        await consumer.commit([{ ...ORDERS, offset }])
        this.#committed.set('readers', 1)
      }
      this.#committed.set('readers', 2)
      await consumer.close()
      return null
    } finally {
      consumer.abort()
    }
  }

  async #transact(): Promise<void> {
    const producer = new Producer(this.#properties({ 'transactional.id': 'transfer' }), this.#clientDeps)
    try {
      await producer.initTransactions()
      for (const isCommitted of [true, false, true]) {
        const value = this.#value()
        producer.beginTransaction()
        const stored = await producer.send({ topic: 'ledger', partition: 0, key: null, value })
        await producer.sendOffsetsToTransaction([{ ...ORDERS, offset: 1 }], { ...NON_MEMBER, groupId: 'transfer' })
        await (isCommitted ? producer.commitTransaction() : producer.abortTransaction())
        if (!isCommitted) continue
        this.#records.add(stored, value)
        this.#committed.set('transfer', 1)
      }
    } finally {
      producer.abort()
    }
  }

  async #share(): Promise<string | null> {
    const group = { type: ConfigResourceType.GROUP, name: 'workers' }
    await alterConfigs(this.#kafka, group, [['share.auto.offset.reset', 'earliest']])
    await this.#records.write({ topic: 'payments', partition: 0 }, this.#value())
    const consumer = new ShareConsumer(this.#properties({ 'group.id': group.name }), ['payments'], this.#clientDeps)
    try {
      if ((await consumer.poll(2 * POLL_MS)).length === 0) return 'the share consumer gets no records'
      await consumer.commit()
      return null
    } finally {
      await problemOf(() => consumer.close())
    }
  }

  async #configure(): Promise<void> {
    const kafka = this.#kafka
    await alterConfigs(kafka, { type: ConfigResourceType.TOPIC, name: 'orders' }, [['max.message.bytes', '500000']])
    await alterConfigs(kafka, { type: ConfigResourceType.BROKER, name: '' }, [['max.connections', '10000']])
    await alterQuotas(kafka, [{ type: 'user', name: 'alice' }], [['producer_byte_rate', 1_000_000]])
    const resource = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
    const acl = { ...resource, principal: 'User:alice', host: '*', operation: 'READ', permission: 'ALLOW' } as const
    throwFirstError(await createAcls(kafka, [acl]))
  }

  async #registerSchema(): Promise<string | null> {
    const node = this.#scene.cluster.node(nodeId(1))
    const registry = node?.schemaRegistry?.as({ principal: { name: 'ANONYMOUS' }, host: '127.0.0.1' })
    const schema = JSON.stringify({ type: 'fixed', name: 'order', size: 1 })
    // The call never ends if the node dies.
    const result = await Promise.race([
      registry?.register('orders-value', { schemaType: 'AVRO', schema }),
      this.#scene.sleep(POLL_MS),
    ])
    return result?.ok === true ? null : `the schema is not registered: ${JSON.stringify(result)}`
  }

  async #trim(): Promise<void> {
    this.#records.forget('rolled', 1)
    const [result] = await deleteRecords(this.#kafka, [{ topic: 'rolled', partition: 0, beforeOffset: 1 }])
    if (result!.error !== null) throw result!.error
  }

  async #compact(): Promise<string | null> {
    await this.#fill('states', Buffer.from('key'))
    const firstSegment = `/data/states-0/${'0'.repeat(20)}.log`
    const isCompacted = this.#members.every((id) => {
      const { disk } = this.#scene.cluster.machine(id)
      return !disk.exists(firstSegment) || !disk.exists(firstSegment.replace('0.log', '1.log'))
    })
    return isCompacted ? null : 'the topic is not compacted'
  }

  async #delete(): Promise<void> {
    await this.#fill('mistake')
    this.#records.forget('mistake')
    await ensureNoTopic(this.#kafka, 'mistake')
  }

  /** A full disk evicts the trash, so a failed attempt deletes a new topic. */
  async #undelete(): Promise<string | null> {
    const { commands, image } = this.#scene
    if (!image.topics.byName.has('mistake') && (await commands.kavka('topic restore mistake')) === null) {
      await commands.kavka('topic purge mistake --yes')
      await ensureTopic(this.#kafka, 'mistake', [this.#members])
      await this.#delete()
      return 'the topic is not restored'
    }
    await this.#records.write({ topic: 'mistake', partition: 0 }, this.#value())
    return null
  }

  /** A single node has nowhere to move a replica, so it only writes the records. */
  async #reassign(): Promise<string | null> {
    const target = { topic: 'moved', partition: 0 }
    await this.#fill(target.topic)
    const replicas = this.#members.slice(-2)
    await this.#once('reassign', async () =>
      throwFirstError(await alterReassignments(this.#kafka, [{ ...target, replicas }])),
    )
    const current = this.#scene.image.topics.byName.get(target.topic)!.partitions[0]!.replicas
    return current.join() === replicas.join() ? null : `the replicas are ${current.join()}`
  }

  async #tier(): Promise<string | null> {
    await this.#fill('tiered')
    const target: TopicPartition = { topic: 'tiered', partition: 0 }
    const [offset] = await offsetsAt(this.#kafka, [target], OffsetTime.EARLIEST_LOCAL)
    return offset! > 0 ? null : 'no segment has left the disk'
  }

  async #restore(): Promise<string | null> {
    const kafka = this.#kafka
    await this.#once('point', async () => {
      for (let minSequence = -1; ;) {
        const response = await kafka.toAnyBroker('CreateRestorePoint', { minSequence, full: false })
        throwFirstError([response])
        if (response.point !== null) return
        minSequence = response.minSequence
      }
    })
    if (!this.#scene.image.topics.byName.has('restored')) {
      const restoreId = uuidFromBytes(Buffer.from(kafka.random.bytes(16)))
      const topics = [{ name: 'rolled', newName: 'restored' }]
      throwFirstError([await kafka.toAnyBroker('RestoreBackup', { restoreId, topics })])
    }
    await this.#records.write({ topic: 'restored', partition: 0 }, this.#value())
    return null
  }

  async #idle(): Promise<void> {
    await this.#once('produce before idling', () => this.#produce())
    await this.#scene.sleep(IDLE_MS)
  }

  async #stop(how: 'clean' | 'power'): Promise<void> {
    await Promise.all(this.#members.map((id) => this.#scene.hosts.stop(id, how)))
  }

  async #addDirectory(): Promise<string | null> {
    const { cluster, hosts, load } = this.#scene
    await this.#once('add a directory', async () => {
      await this.#stop('clean')
      const grown = { ...load, dataDirectories: [...load.dataDirectories, SECOND_DIRECTORY] }
      const quorum = { key: 'controller.quorum.voters', ids: cluster.staticVoterIds } as const
      for (const id of this.#members) cluster.machine(id).settings = operatorSettingsOf(id, quorum, grown, cluster)
      hosts.startAll()
    })
    return hosts.problem()
  }

  async #move(): Promise<string | null> {
    const { cluster, hosts } = this.#scene
    const id = nodeId(1)
    const found = (await describeLogDirs(this.#kafka, id, null)).find(({ logDir }) => logDir === SECOND_DIRECTORY)!
    if (cluster.machine(id).disk.exists(`${SECOND_DIRECTORY}/ledger-0`)) return null
    if (found.errorCode !== ErrorCode.NONE) {
      // A new directory has no reserve. If the disk was full at that moment, it stays offline until a restart.
      await hosts.stop(id, 'clean')
      hosts.start(id)
      return 'the second directory is offline'
    }
    const dirs = [{ path: SECOND_DIRECTORY, topics: [{ name: 'ledger', partitions: [0] }] }]
    await this.#kafka.toBroker(id, 'AlterReplicaLogDirs', { dirs })
    return 'the replica has not moved'
  }

  async #losePower(): Promise<string | null> {
    await this.#once('lose power', async () => {
      await this.#produce()
      await this.#stop('power')
      this.#scene.hosts.startAll()
    })
    return this.#scene.hosts.problem()
  }
}
