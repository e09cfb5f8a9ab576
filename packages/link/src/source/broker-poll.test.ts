import { expect, test } from '@jest/globals'
import { tally } from './broker-poll.ts'

function brokerOf(nodeId: number) {
  return { nodeId, host: `broker-${nodeId}`, port: 9092, rack: null }
}

test.each<[string, Record<number, number[]>, number[], boolean]>([
  ['a healthy cluster', { 1: [3, 1, 2], 2: [1, 2, 3], 3: [1, 2, 3] }, [1, 2, 3], true],
  ['a majority that lists an unreachable broker', { 2: [1, 2, 3], 3: [1, 2, 3] }, [2, 3], false],
  ['a new broker that only one other lists', { 1: [1, 2], 2: [1, 2, 3] }, [1, 2], false],
  ['a fenced broker', { 1: [1, 2, 3], 2: [2, 3], 3: [2, 3] }, [2, 3], true],
  ['two fenced brokers', { 1: [1, 2, 3], 2: [1, 2, 3], 3: [3] }, [3], true],
  ['a fenced broker that has missed the return of another', { 1: [1, 3], 2: [2, 3], 3: [2, 3] }, [3], true],
  ['the last unfenced broker', { 1: [1] }, [1], true],
  ['a broker whose peers do not respond', { 1: [1, 2, 3] }, [1], false],
  ['a broker that lists none', { 1: [] }, [], false],
  ['no response', {}, [], false],
])('the tally of %s', (_, listings, fresh, isComplete) => {
  const entries = Object.entries(listings).map(([id, ids]) => [Number(id), { brokers: ids.map(brokerOf) }] as const)
  expect(tally(new Map(entries))).toEqual({ fresh: fresh.map(brokerOf), isComplete })
})
