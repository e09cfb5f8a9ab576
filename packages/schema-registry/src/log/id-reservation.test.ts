import { success } from '@kavka/kernel'
import type { RegistryNode, RegistryOptions } from '../registry-node.ts'
import { IdReservation } from './id-reservation.ts'
import type { LogFollower } from './log-follower.ts'

test.each([
  ['reserves the IDs of a writable topic', null, [['topic', 7]]],
  ['leaves the reservation of a linked topic to its cutover', 'read-only', []],
])('the periodic check %s', async (_, readOnlyReason, expected) => {
  const node = {
    scheduler: { monotonicMs: () => 0 },
    topic: () => ({ id: 'topic', leaderId: 1, readOnlyReason }),
    reservedIds: () => '',
  } as RegistryNode
  const follower = {
    current: { topicId: 'topic', state: { highestIdOfAllContexts: () => 7 } },
    catchUp: () => Promise.resolve(success(undefined)),
  } as unknown as LogFollower
  const reservation = new IdReservation({ nodeId: 1 } as RegistryOptions, node, follower)
  const cover = jest.spyOn(reservation, 'cover').mockResolvedValue(success(undefined))
  await reservation.keepCurrent()
  expect(cover.mock.calls).toEqual(expected)
})
