/**
 * Tests groups that have more partitions than one member can own, or more than a member can receive in one heartbeat.
 */
import { ConsumerMembership } from '../../memberships/consumer-membership.ts'
import { CoreHarness } from '../../testing/core-harness.ts'
import { SimulatedMember, topicsOf } from '../../testing/simulated-member.ts'
import { imageWith } from '../../testing/topics-image.ts'

const TIMES = { sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 60_000, certainMs: 45_000 }

function memberOf(name: string, harness: CoreHarness): SimulatedMember {
  const options = { groupId: 'g', instanceId: null, topics: ['t'], regex: null, ...TIMES }
  return new SimulatedMember(name, new ConsumerMembership(name, options, topicsOf(harness)), harness)
}

test('a large assignment arrives in steps and is capped at one record, leaving the rest for later members', () => {
  const harness = new CoreHarness()
  harness.image = imageWith({ t: 130_000 })
  const [first, second] = [memberOf('first', harness), memberOf('second', harness)]
  const beat = (times: number): void => {
    for (let time = 0; time < times; time++) {
      for (const member of [first, second]) {
        member.letGo()
        if (member !== second || time > 0) member.poll()
      }
      harness.advance(500)
    }
  }
  second.pause(10_000)
  first.poll()
  first.poll()
  expect(first.membership.owned.size).toBeLessThanOrEqual(20_000)
  beat(12)
  expect(first.membership.owned.size).toBe(100_000)
  beat(30)
  expect([first, second].map(({ membership }) => membership.owned.size)).toEqual([65_000, 65_000])
})
