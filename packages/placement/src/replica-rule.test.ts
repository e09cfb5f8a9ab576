import { withAddedReplicas } from './replica-rule.ts'
import type { BrokerLocation } from './replica-rule.ts'

const inRacks = (racks: string): BrokerLocation[] => Array.from(racks, (rack, index) => ({ id: index + 1, rack }))
const grown = (brokers: readonly BrokerLocation[], first: number, count: number): number[] =>
  withAddedReplicas([brokers[first - 1]!], brokers, count).map(({ id }) => id)

test('prefers the rack with the fewest replicas, and then the first candidate', () => {
  expect(grown(inRacks('aabc'), 1, 3)).toEqual([1, 3, 4])
  expect(grown(inRacks('aaabb'), 1, 4)).toEqual([1, 4, 2, 5])
})

test('stops when every host has a replica', () => {
  expect(grown(inRacks('aa'), 2, 3)).toEqual([2, 1])
  expect(grown([...inRacks('aa'), { id: 1001, rack: 'b', host: 1 }], 1, 3)).toEqual([1, 2])
})
