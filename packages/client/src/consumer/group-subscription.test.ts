import { decodeSubscription, encodeAssignment } from '../group/subscription.ts'
import type { MockBroker } from '../testing/mock-broker.ts'
import { scriptedTopics } from '../testing/scripted-topics.ts'
import { Consumer } from './consumer.ts'

let broker: MockBroker
let consumer: Consumer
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
  consumer = new Consumer({
    'bootstrap.servers': broker.address,
    'group.id': 'g',
    'max.poll.records': 1,
    ...properties,
  })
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
