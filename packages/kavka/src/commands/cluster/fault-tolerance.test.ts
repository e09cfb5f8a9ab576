import { faultToleranceWarnings, sharedHostWarnings } from './fault-tolerance.ts'

const THREE = [1, 2, 3]

test('a single node and a redundant cluster get no warning', () => {
  expect(
    faultToleranceWarnings({ brokers: [1], voters: [1], topics: [{ name: 'a', replicas: 1, minIsr: 1 }] }),
  ).toEqual([])
  expect(
    faultToleranceWarnings({ brokers: THREE, voters: THREE, topics: [{ name: 'a', replicas: 3, minIsr: 2 }] }),
  ).toEqual([])
})

test('each single point of failure is named', () => {
  const topics = [
    { name: 'single', replicas: 1, minIsr: 2 },
    { name: 'strict', replicas: 2, minIsr: 2 },
    { name: 'hidden', replicas: 2, minIsr: null },
  ]
  expect(faultToleranceWarnings({ brokers: THREE, voters: [1, 2], topics })).toEqual([
    expect.stringContaining('has 2 voter(s)'),
    expect.stringContaining(': single. Run `kavka topic alter --all --replicas 3`'),
    expect.stringContaining('acks=all: strict. '),
  ])
})

test('two replicas of a partition on one host get a warning', () => {
  const topics = [
    { name: 'spread', assignments: [[1001, 2, 3]] },
    { name: 'shared', assignments: [THREE, [1001, 2, 1]] },
  ]
  expect(sharedHostWarnings([[1, 1001], [2], [3]], topics)).toEqual([
    expect.stringContaining('1 topic(s) have several replicas of a partition on one host: shared.'),
  ])
})
