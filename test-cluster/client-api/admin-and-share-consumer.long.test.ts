/** The behavior that kafkajs lacks. The scenarios in `parity` cover the rest of the admin client. */
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import {
  alterConfigs,
  Consumer,
  describeShareGroup,
  describeShareGroupOffsets,
  KafkaClient,
  commitOffsets,
} from '@kavka/client'
import { Kafka, logLevel } from '@kavka/client-api'
import type { Admin, KafkaConfig, ShareConsumer, ShareMessagePayload } from '@kavka/client-api'
import { startCluster } from '@kavka/kavka/testing'
import { ConfigResourceType } from '@kavka/protocol'
import { AssignerProtocol } from 'kafkajs'
import { eventually } from '../support/process/eventually.ts'

const LOCK_MS = 3_000
const TIMEOUT_MS = 60_000

let cluster: Awaited<ReturnType<typeof startCluster>>
let core: KafkaClient
let admin: Admin
const members: ShareConsumer[] = []

beforeAll(async () => {
  cluster = await startCluster({ properties: { 'group.share.min.record.lock.duration.ms': LOCK_MS } })
  core = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join() })
  admin = kafkaOf().admin()
}, TIMEOUT_MS)

afterAll(async () => {
  await Promise.all([admin, ...members].map((client) => client.disconnect()))
  core.close()
  await cluster.stop()
}, TIMEOUT_MS)

function kafkaOf(config: Partial<KafkaConfig> = {}): Kafka {
  return new Kafka({ brokers: [...cluster.bootstrap], logLevel: logLevel.NOTHING, ...config })
}

function check(title: string, body: () => Promise<void>): void {
  test.concurrent(title, body, TIMEOUT_MS)
}

/** Creates a topic, and configures the share group of the same name. */
async function queue(name: string, values: readonly string[], lockMs = 30_000): Promise<void> {
  await admin.createTopics({ topics: [{ topic: name, numPartitions: 1 }] })
  await alterConfigs(core, { type: ConfigResourceType.GROUP, name }, [
    ['share.record.lock.duration.ms', String(lockMs)],
  ])
  const producer = kafkaOf().producer()
  await producer.connect()
  await producer.send({ topic: name, messages: values.map((value) => ({ value })) })
  await producer.disconnect()
}

async function member(name: string, config: Partial<KafkaConfig> = {}): Promise<ShareConsumer> {
  const consumer = kafkaOf({ clientId: name, ...config }).shareConsumer({ groupId: name })
  members.push(consumer)
  await consumer.connect()
  await consumer.subscribe({ topics: [new RegExp(`^${name}$`)] })
  return consumer
}

function deliveryOf({ message, deliveryCount }: ShareMessagePayload): string {
  return `${String(message.value)}${deliveryCount}`
}

async function completed(name: string): Promise<void> {
  const lag = async () => (await describeShareGroupOffsets(core, name))[0]?.lag
  await eventually(async () => (await lag()) === 0, { what: `${name} has no lag`, everyMs: 100 })
}

check('a handler accepts, releases or rejects its record', async () => {
  await queue('outcomes', ['accept', 'throw', 'release', 'reject'])
  const seen: ShareMessagePayload[] = []
  const eachMessage = (payload: ShareMessagePayload): void => {
    seen.push(payload)
    if (deliveryOf(payload) === 'release1') payload.release()
    if (deliveryOf(payload) === 'reject1') payload.reject()
    if (['throw1', 'reject1'].includes(deliveryOf(payload))) throw new Error('failed')
  }
  await (await member('outcomes')).run({ eachMessage })
  await completed('outcomes')
  expect(seen.map(deliveryOf).toSorted()).toEqual(['accept1', 'reject1', 'release1', 'release2', 'throw1', 'throw2'])
  expect(seen[0]).toMatchObject({ topic: 'outcomes', partition: 0, message: { offset: '0', key: null, headers: {} } })
  expect(seen[0]!.release).toThrow('offset 0 of outcomes-0: it is already acknowledged')
})

check('a slow handler keeps its lock, also during stop, and does not block the others', async () => {
  await queue('slow', ['slow', 'a', 'b', 'c'], LOCK_MS)
  const [consumer, other] = [await member('slow'), await member('slow')]
  const seen: string[] = []
  const gate = Promise.withResolvers<void>()
  const eachMessage = async (payload: ShareMessagePayload): Promise<void> => {
    seen.push(deliveryOf(payload))
    if (deliveryOf(payload) === 'slow1') await gate.promise
  }
  await consumer.run({ eachMessage, concurrency: 2 })
  try {
    await eventually(() => seen.length === 4, { what: 'all handlers have started' })
    const expiryMs = performance.now() + LOCK_MS * 1.5
    await other.run({ eachMessage })
    void consumer.stop()
    await eventually(() => performance.now() > expiryMs, { what: 'the first lock has expired', everyMs: 100 })
  } finally {
    gate.resolve()
  }
  await completed('slow')
  expect(seen).toEqual(['slow1', 'a1', 'b1', 'c1'])
})

check('a late handler loses its record, and its member leaves until the handler returns', async () => {
  await queue('late', ['a'])
  const consumer = kafkaOf().shareConsumer({ groupId: 'late', handlerTimeout: 300 })
  members.push(consumer)
  const seen: string[] = []
  const gate = Promise.withResolvers<void>()
  await consumer.subscribe({ topic: 'late' })
  await consumer.run({
    eachMessage: async (payload) => {
      if (seen.push(deliveryOf(payload)) === 1) return gate.promise
      const endMs = performance.now() + 700
      await eventually(() => payload.heartbeat().then(() => performance.now() > endMs), {
        what: 'the slow work ends',
        everyMs: 20,
      })
    },
  })
  const hasLeft = async () => seen.length === 1 && (await describeShareGroup(core, 'late'))?.members.length === 0
  await eventually(hasLeft, { what: 'the member has left' }).finally(gate.resolve)
  await completed('late')
  expect(seen).toEqual(['a1', 'a2'])
})

check('a busy member leaves the other records to the group', async () => {
  const values = Array.from({ length: 300 }, (_, index) => `${index}:`)
  await queue('bounded', values)
  const gate = Promise.withResolvers<void>()
  const [held, passed]: [string[], string[]] = [[], []]
  const eachMessage = (payload: ShareMessagePayload) => (held.push(deliveryOf(payload)), gate.promise)
  await (await member('bounded')).run({ eachMessage, concurrency: 3 })
  try {
    await eventually(() => held.length === 3, { what: 'three handlers run' })
    await (await member('bounded')).run({ eachMessage: (payload) => passed.push(deliveryOf(payload)) })
    await eventually(() => passed.length === 297, { what: 'the other member has the rest' })
  } finally {
    gate.resolve()
  }
  await completed('bounded')
  expect([...held, ...passed]).toEqual(values.map((value) => `${value}1`))
})

check('for await accepts a record when the loop continues', async () => {
  await queue('loop', ['a', 'b'])
  const consumer = await member('loop')
  const seen: string[] = []
  for await (const payload of consumer) if (seen.push(deliveryOf(payload)) === 2) break
  for await (const payload of consumer) {
    seen.push(deliveryOf(payload))
    await consumer.stop()
  }
  const abort = new AbortController()
  for await (const payload of consumer.messages({ signal: abort.signal })) {
    seen.push(deliveryOf(payload))
    abort.abort()
  }
  expect(seen).toEqual(['a1', 'b1', 'b2', 'b3'])
  await completed('loop')
})

check('disconnect in a handler accepts its record, leaves the group and closes all sockets', async () => {
  await queue('leave', ['a'])
  const sockets: Socket[] = []
  const consumer = await member('leave', {
    socketFactory: ({ host, port, onConnect }) => sockets[sockets.push(connect({ host, port }, onConnect)) - 1]!,
  })
  const describe = async () => (await admin.describeGroups(['leave'])).groups[0]
  const disconnected = new Promise((resolve) => consumer.on(consumer.events.DISCONNECT, resolve))
  let during: unknown
  await consumer.run({
    eachMessage: async () => {
      during = await describe()
      await consumer.disconnect()
    },
  })
  await disconnected
  expect(during).toMatchObject({ state: 'Stable', protocolType: 'share', members: [{ clientId: 'leave' }] })
  expect(await describe()).toMatchObject({ state: 'Empty', members: [] })
  await completed('leave')
  await eventually(() => sockets.every((socket) => socket.destroyed), { what: 'all sockets are closed' })
})

check('a lost acknowledgment is reported, and its record is redelivered', async () => {
  await queue('lost', ['a'], LOCK_MS)
  const sockets: Socket[] = []
  const consumer = await member('lost', {
    socketFactory: ({ host, port, onConnect }) => sockets[sockets.push(connect({ host, port }, onConnect)) - 1]!,
  })
  const failures: unknown[] = []
  consumer.on(consumer.events.ACKNOWLEDGMENT_FAILED, ({ payload }) => failures.push(payload))
  const seen: string[] = []
  const eachMessage = async (payload: ShareMessagePayload): Promise<void> => {
    if (seen.push(deliveryOf(payload)) > 1) return
    await Promise.all(sockets.map((socket) => new Promise((resolve) => socket.destroy().once('close', resolve))))
  }
  await consumer.run({ eachMessage })
  await completed('lost')
  expect(seen).toEqual(['a1', 'a2'])
  expect(failures).toMatchObject([{ groupId: 'lost', topic: 'lost', partition: 0, offsets: ['0'] }])
})

check('a fatal error crashes run and rejects for await', async () => {
  await queue('fatal', ['a'])
  await admin.resetOffsets({ groupId: 'fatal', topic: 'fatal' })
  const consumer = await member('fatal')
  const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, ({ payload }) => resolve(payload)))
  await consumer.run({ eachMessage: () => {} })
  expect(await crashed).toMatchObject({ groupId: 'fatal', error: { type: 'GROUP_ID_NOT_FOUND' } })
  await expect(consumer.messages().next()).rejects.toMatchObject({ type: 'GROUP_ID_NOT_FOUND' })
})

check('an invalid argument is named', async () => {
  const consumer = kafkaOf().shareConsumer({ groupId: 'g' })
  const eachMessage = (): void => {}
  const filter = { resourceType: 2, resourcePatternType: 1, operation: 1, permissionType: 1, name: 't' } as const
  expect(() => kafkaOf().shareConsumer({ groupId: '' })).toThrow('groupId')
  await expect(consumer.subscribe({ topic: 't', fromBeginning: true } as never)).rejects.toThrow('offset.reset')
  await expect(consumer.run({ eachMessage, concurrency: 0 })).rejects.toThrow('Invalid concurrency')
  await expect(consumer.run({ eachMessage })).rejects.toThrow('Call subscribe')
  await expect(admin.createTopics({ topics: [{ topic: 't', numPartitions: 1.5 }] })).rejects.toThrow(
    '[0].numPartitions',
  )
  await expect(admin.deleteAcls({ filters: [filter] })).rejects.toThrow('Unknown field "name" of filters[0]')
})

check('the admin client describes a KIP-848 group, and does not move it', async () => {
  await queue('modern', ['a'])
  const properties = { 'group.id': 'modern', 'group.protocol': 'consumer', 'auto.offset.reset': 'earliest' }
  const consumer = new Consumer({ 'bootstrap.servers': cluster.bootstrap.join(), ...properties })
  try {
    consumer.subscribe(['modern'])
    await eventually(async () => (await consumer.poll(200)).length > 0, { what: 'the member has its partition' })
    const [group] = (await admin.describeGroups(['modern'])).groups
    expect(group).toMatchObject({ state: 'Stable', protocolType: 'consumer', protocol: 'uniform' })
    const { memberMetadata, memberAssignment } = group!.members[0]!
    expect(AssignerProtocol.MemberMetadata.decode(memberMetadata)).toMatchObject({ topics: ['modern'] })
    expect(AssignerProtocol.MemberAssignment.decode(memberAssignment)).toMatchObject({ assignment: { modern: [0] } })
    await expect(admin.resetOffsets({ groupId: 'modern', topic: 'modern' })).rejects.toThrow('no running instances')
  } finally {
    await consumer.close()
  }
})

check("the admin client resolves kafkajs's reset, and commits nothing for a missing partition", async () => {
  await queue('reset', ['a', 'b'])
  const [groupId, topic] = ['reset-by-kafkajs', 'reset']
  await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '1' }] })
  await commitOffsets(core, groupId, [{ topic, partition: 0, offset: -2 }])
  const partitions = [0, 9].map((partition) => ({ partition, offset: '2' }))
  await expect(admin.setOffsets({ groupId, topic, partitions })).rejects.toThrow('topic reset has no partition 9')
  expect(await admin.fetchOffsets({ groupId, resolveOffsets: true })).toMatchObject([{ partitions: [{ offset: '1' }] }])
})

check('disposal completes the pending admin calls, and a signal rejects one', async () => {
  const own = kafkaOf().admin()
  const abort = new AbortController()
  const aborted = own.fetchTopicMetadata({ signal: abort.signal }).catch((error: unknown) => error)
  const created = own.createTopics({ topics: [{ topic: 'pending' }] })
  abort.abort('stop')
  await own[Symbol.asyncDispose]()
  expect([await aborted, await created]).toEqual(['stop', true])
})
