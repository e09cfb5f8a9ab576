import { topOf } from './top.ts'
import type { BrokerLoad } from './top.ts'

function client(clientId: string, requestsPerSecond: number, bytesInPerSecond: number, user = 'shop') {
  return { clientId, user, host: '10.0.0.1', requestsPerSecond, bytesInPerSecond, bytesOutPerSecond: 0 }
}

function partition(topic: string, number: number, bytesInPerSecond: number, bytesOutPerSecond = 0) {
  return { topic, partition: number, recordsInPerSecond: 1, bytesInPerSecond, bytesOutPerSecond }
}

const LOADS: BrokerLoad[] = [
  { broker: 3, reason: 'it is fenced' },
  {
    broker: 1,
    clients: [client('spread', 1, 600_000), client('local', 1, 900_000), client('chatty', 100, 100, 'bi')],
    partitions: [partition('orders', 0, 60), partition('clicks', 0, 90, 1)],
  },
  { broker: 2, clients: [client('spread', 1, 600_000)], partitions: [partition('orders', 1, 60)] },
]

test('ranks the sums of all brokers, and names the missing ones', () => {
  expect(topOf(LOADS, { limit: 1, sort: 'load' })).toEqual({
    clients: [client('spread', 2, 1_200_000)],
    users: [{ user: 'shop', requestsPerSecond: 3, bytesInPerSecond: 2_100_000, bytesOutPerSecond: 0 }],
    topics: [{ topic: 'orders', recordsInPerSecond: 2, bytesInPerSecond: 120, bytesOutPerSecond: 0 }],
    partitions: [partition('clicks', 0, 90, 1)],
    brokers: [1, 2],
    missingBrokers: [{ broker: 3, reason: 'it is fenced' }],
  })
})

test('ranks by the chosen measure', () => {
  expect(topOf(LOADS, { limit: 1, sort: 'count' }).clients).toMatchObject([{ clientId: 'chatty' }])
  expect(topOf(LOADS, { limit: 1, sort: 'out' }).topics).toMatchObject([{ topic: 'clicks' }])
})

test('shows no clients if one broker hides them', () => {
  const loads = [...LOADS, { broker: 4, clients: null, partitions: [] }]
  expect(topOf(loads, { limit: 1, sort: 'load' })).toMatchObject({ clients: null, users: null })
})
