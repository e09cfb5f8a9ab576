import * as fc from 'fast-check'
import { assignors } from './assignors.ts'
import type { MemberSubscription } from './subscription.ts'

const counts = new Map([
  ['a', 7],
  ['b', 3],
  ['c', 1],
])
const members: readonly MemberSubscription[] = ['m1', 'm2', 'm3'].map((memberId) => ({
  memberId,
  topics: ['a', 'b'],
  owned: [],
  generation: -1,
}))
const text = (assignor: string, of = members): string[] =>
  [...assignors.find(({ name }) => name === assignor)!.assign(of, counts)].map(
    ([memberId, partitions]) =>
      `${memberId}: ${partitions.map(({ topic, partition }) => `${topic}${partition}`).join(' ')}`,
  )

test('range and round-robin assignments match Kafka', () => {
  expect(text('range')).toEqual(['m1: a0 a1 a2 b0', 'm2: a3 a4 b1', 'm3: a5 a6 b2'])
  expect(text('roundrobin')).toEqual(['m1: a0 a3 a6 b2', 'm2: a1 a4 b0', 'm3: a2 a5 b1'])
})

test('sticky assignment moves only the partitions needed for balance', () => {
  const owned = (partitions: readonly number[]) => partitions.map((partition) => ({ topic: 'a', partition }))
  const before = [
    { ...members[0]!, owned: owned([0, 1, 2, 3, 4, 5, 6]), generation: 3 },
    { ...members[1]!, owned: owned([0]), generation: 2 },
  ]
  const [first, second] = [
    ...assignors
      .find(({ name }) => name === 'cooperative-sticky')!
      .assign(before, counts)
      .values(),
  ]
  expect(first!.length).toBe(5)
  expect(first!.every(({ topic }) => topic === 'a')).toBe(true)
  expect(second!.length).toBe(5)
})

test.each(assignors.map(({ name }) => name))('%s assigns every partition to exactly one subscriber', async (name) => {
  const anyMembers = fc.uniqueArray(
    fc.record({
      memberId: fc.string({ minLength: 1, maxLength: 3 }),
      topics: fc.subarray(['a', 'b', 'c'], { minLength: 1 }),
      generation: fc.integer({ min: -1, max: 3 }),
      owned: fc.array(fc.record({ topic: fc.constantFrom('a', 'b', 'c', 'gone'), partition: fc.nat(8) }), {
        maxLength: 6,
      }),
    }),
    { selector: ({ memberId }) => memberId, minLength: 1, maxLength: 5 },
  )
  await fc.assert(
    fc.property(anyMembers, (some) => {
      const assignment = assignors.find((one) => one.name === name)!.assign(some, counts)
      const given = [...assignment].flatMap(([memberId, partitions]) => partitions.map((one) => ({ memberId, ...one })))
      const wanted = [...counts].filter(([topic]) => some.some(({ topics }) => topics.includes(topic)))
      expect(given.map(({ topic, partition }) => `${topic}${partition}`).sort()).toEqual(
        wanted
          .flatMap(([topic, count]) => Array.from({ length: count }, (_, partition) => `${topic}${partition}`))
          .sort(),
      )
      for (const { memberId, topic } of given)
        expect(some.find((one) => one.memberId === memberId)!.topics).toContain(topic)
    }),
    { seed: 1, numRuns: 100 },
  )
})
