import type { ShareFetchResponse, Uuid } from '@kavka/protocol'
import type { SimulatedNode } from '../../node/simulated-node.ts'
import { World } from '../../world/world.ts'
import { DeliveryChecks } from './delivery-checks.ts'
import type { AcknowledgedRecord } from './delivery-checks.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid

function group(): {
  world: World
  deliver(count: number, leaderEpoch?: number): void
  say(type: AcknowledgedRecord['type']): void
} {
  const world = new World({ seed: 1 })
  const topics = { byId: new Map([[topicId, { name: 't', partitions: [{ leader: 1, leaderEpoch: 3 }] }]]) }
  const checks = new DeliveryChecks(world, { image: { topics } as never })
  return {
    world,
    deliver(deliveryCount, leaderEpoch = 3) {
      const partitions = [{ partitionIndex: 0, acquiredRecords: [{ firstOffset: 5, lastOffset: 6, deliveryCount }] }]
      const node = { id: 1, replicas: { partition: () => ({ leaderEpoch }) } }
      checks.delivered(
        { errorCode: 0, responses: [{ topicId, partitions }] } as never as ShareFetchResponse,
        node as never as SimulatedNode,
      )
    },
    say(type) {
      checks.acknowledged(topicId, 0, [{ offset: 6, type, deliveryCount: 1 }])
    },
  }
}

test.each([
  ['accept', 2, 'G9 SettledIsDone'],
  ['reject', 2, 'G9 SettledIsDone'],
  ['release', 2, null],
  ['release', 1, 'G10 DeliveriesAreCounted'],
] as const)('%s, and delivery %d', (type, count, violation) => {
  const { world, deliver, say } = group()
  deliver(1)
  say(type)
  deliver(count)
  expect(world.violation?.name ?? null).toBe(violation)
})

test('does not check deliveries from a stale leader', () => {
  const { world, deliver, say } = group()
  say('accept')
  deliver(2, 2)
  expect(world.violation).toBeNull()
})

test.each([
  ['accept', null],
  ['reject', null],
  ['release', 'G11 EverythingIsSettled'],
] as const)('the start offset passes a record after %s', (type, violation) => {
  const world = new World({ seed: 1 })
  const checks = new DeliveryChecks(world, { image: { configs: new Map() } as never })
  checks.decided(topicId, 0, [{ offset: 0, type, deliveryCount: 5 }])
  checks.passed(topicId, 0, 1)
  expect(world.violation?.name ?? null).toBe(violation)
})
