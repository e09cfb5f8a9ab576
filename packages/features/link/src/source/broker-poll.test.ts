import { expect, test } from '@jest/globals'
import { freshBrokers } from './broker-poll.ts'

function brokerOf(nodeId: number) {
  return { nodeId, host: `broker-${nodeId}`, port: 9092, rack: null }
}

test.each<[string, Record<number, number[]>, number[] | null]>([
  ['a healthy cluster', { 1: [3, 1, 2], 2: [1, 2, 3], 3: [1, 2, 3] }, [1, 2, 3]],
  ['a majority that lists an unreachable broker', { 2: [1, 2, 3], 3: [1, 2, 3] }, null],
  ['a new broker that only one other lists', { 1: [1, 2], 2: [1, 2, 3] }, null],
  ['a fenced broker', { 1: [1, 2, 3], 2: [2, 3], 3: [2, 3] }, [2, 3]],
  ['a broker that knows that it is fenced', { 1: [2, 3], 2: [2, 3], 3: [2, 3] }, [2, 3]],
  ['two fenced brokers', { 1: [1, 2, 3], 2: [1, 2, 3], 3: [3] }, [3]],
  ['a fenced broker that has missed the return of another', { 1: [1, 3], 2: [2, 3], 3: [2, 3] }, [2, 3]],
  ['a stalled broker that has missed the return of another', { 1: [1, 2], 2: [1, 2, 3], 3: [1, 3] }, null],
  ['listings without a common broker', { 1: [1, 2], 2: [1, 2, 3], 3: [3] }, null],
  ['two groups that each list themselves', { 1: [1, 2], 2: [1, 2], 3: [3] }, null],
  ['the last unfenced broker', { 1: [1] }, [1]],
  ['a broker whose peers do not respond', { 1: [1, 2, 3] }, null],
  ['a broker that lists none', { 1: [] }, null],
  ['no response', {}, null],
])('the fresh brokers with %s', (_, listings, fresh) => {
  const entries = Object.entries(listings).map(([id, ids]) => [Number(id), { brokers: ids.map(brokerOf) }] as const)
  expect(freshBrokers(new Map(entries))).toEqual(fresh?.map(brokerOf) ?? null)
})
