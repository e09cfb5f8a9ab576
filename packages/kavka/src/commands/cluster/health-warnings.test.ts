import { sharedHostWarnings } from './health-warnings.ts'

const THREE = [1, 2, 3]

test('two replicas of a partition on one host get a warning', () => {
  const topics = [
    { name: 'spread', assignments: [[1001, 2, 3]] },
    { name: 'shared', assignments: [THREE, [1001, 2, 1]] },
  ]
  expect(sharedHostWarnings([[1, 1001], [2], [3]], topics)).toEqual([
    expect.stringContaining('1 topic(s) have several replicas of a partition on one host: shared.'),
  ])
})
