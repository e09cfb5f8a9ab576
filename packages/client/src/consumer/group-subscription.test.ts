import { decodeSubscription, encodeAssignment } from '../group/subscription.ts'
import type { MockBroker } from '../testing/mock-broker.ts'
import { scriptedTopics } from '../testing/scripted-topics.ts'
import { skippingClock } from '../testing/skipping-clock.ts'
import { Consumer } from './consumer.ts'

let broker: MockBroker
let consumer: Consumer
const scheduler = skippingClock()
/** The member ID and the topics of each JoinGroup request. */
let joins: string[]

beforeEach(async () => {
  broker = await scriptedTopics()
  joins = []
  let topics: readonly string[] = []
  broker.handlers = {
    ...broker.handlers,
    JoinGroup: ({ memberId, protocols }) => {
      topics = decodeSubscription(memberId, protocols[0]!.metadata).topics
      joins.push(`${memberId || 'new'} ${topics.join()}`)
      return { generationId: joins.length, protocolName: protocols[0]!.name, leader: 'other', memberId: 'me' }
    },
    SyncGroup: () => ({ assignment: encodeAssignment(topics.map((topic) => ({ topic, partition: 0 }))) }),
    Heartbeat: () => ({}),
    LeaveGroup: () => ({}),
  }
})

afterEach(async () => {
  consumer.abort()
  await broker.stop()
})

function open(properties: Readonly<Record<string, string | number>> = {}): void {
  consumer = new Consumer(
    { 'bootstrap.servers': broker.address, 'group.id': 'g', 'max.poll.records': 1, ...properties },
    { scheduler },
  )
}

async function polledTopic(): Promise<string | undefined> {
  return (await consumer.poll(2_000))[0]?.topic
}

test.each(['range', 'cooperative-sticky'])(
  'a second subscribe keeps the member and replaces its topics: %s',
  async (assignor) => {
    open({ 'partition.assignment.strategy': assignor })
    consumer.subscribe(['t'])
    expect(await polledTopic()).toBe('t')
    consumer.subscribe(['t'])
    expect(consumer.needsMaintenance).toBe(false)
    consumer.subscribe(['u'])
    expect(await polledTopic()).toBe('u')
    expect([...new Set(joins)]).toEqual(['new t', 'me u'])
    expect(consumer.assignment).toEqual([{ topic: 'u', partition: 0 }])
  },
)

test('unsubscribe commits and leaves, and the consumer can subscribe again', async () => {
  open()
  const revoked: unknown[] = []
  consumer.subscribe(['t'], { revoked: (partitions) => void revoked.push(...partitions) })
  await polledTopic()
  await consumer.unsubscribe()
  expect(broker.asked.filter((name) => name !== 'Fetch').slice(-2)).toEqual(['OffsetCommit', 'LeaveGroup'])
  expect([revoked, consumer.assignment]).toEqual([[{ topic: 't', partition: 0 }], []])
  consumer.subscribe(['u'])
  expect(await polledTopic()).toBe('u')
  expect(joins).toEqual(['new t', 'new u'])
})

test('a member that stops polling leaves, commits nothing, and rejoins in the next poll', async () => {
  open({ 'max.poll.interval.ms': 200 })
  const events: string[] = []
  consumer.subscribe(['t'], {
    assigned: () => void events.push('assigned'),
    revoked: () => void events.push('revoked'),
    lost: (partitions) => void events.push(`lost ${partitions.length}`),
  })
  await polledTopic()
  while (!broker.asked.includes('LeaveGroup')) await consumer.client.pause(5)
  expect(consumer.assignment).toEqual([])
  expect(consumer.groupMetadata).toMatchObject({ memberId: 'me', generation: 1 })
  await expect(consumer.commit()).rejects.toThrow('exceeded max.poll.interval.ms')
  expect(await consumer.poll(2_000)).toMatchObject([{ offset: 0 }])
  expect(events).toEqual(['assigned', 'lost 1', 'assigned'])
  expect(broker.asked).not.toContain('OffsetCommit')
  expect(consumer.groupMetadata.generation).toBe(2)
})

test.each([
  [false, 2],
  [true, 1],
])('after a blocked event loop, a member with staysWhenIdle=%s has joined %i times', async (staysWhenIdle, count) => {
  open()
  consumer.subscribe(['t'], {}, { staysWhenIdle })
  await polledTopic()
  scheduler.skip(300_000)
  expect(await polledTopic()).toBe('t')
  expect(joins).toHaveLength(count)
})
