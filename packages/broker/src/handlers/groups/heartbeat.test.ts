/** A successful heartbeat lets a member keep its partitions, which a new coordinator may have reassigned. */
import { errorName } from '@kavka/protocol'
import { heartbeatHandler } from './heartbeat.ts'
import { member, setUp } from './testing/group-world.ts'

async function stableGroup() {
  const broker = await setUp()
  const request = { groupId: 'g', ...(await member(broker)) }
  return { ...broker, heartbeat: async () => errorName((await broker.ask(heartbeatHandler, 4, request)).errorCode) }
}

test('without a lease, a heartbeat succeeds only if the replicas confirm the coordinator', async () => {
  const { world, replicas, heartbeat } = await stableGroup()
  world.isCurrentBroker = false
  expect(await heartbeat()).toBe('NONE')
  replicas.next = 'hold'
  expect(await heartbeat()).toBe('COORDINATOR_NOT_AVAILABLE')
})

test('a loading coordinator accepts heartbeats only while it has a lease', async () => {
  const { world, replicas, groups, heartbeat } = await stableGroup()
  replicas.resign(0, 2)
  replicas.highWatermark = 0
  replicas.elect(0, 3)
  expect([await heartbeat(), groups.isLoaded(0)]).toEqual(['NONE', false])
  world.isCurrentBroker = false
  expect(await heartbeat()).toBe('NOT_COORDINATOR')
})
