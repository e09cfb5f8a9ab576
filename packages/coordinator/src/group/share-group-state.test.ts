import { ErrorCode } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { ShareGroupState } from './share-group-state.ts'
import type { ShareGroupStateDependencies } from './share-group-state.ts'
import { topicIdOf } from './testing/topics-image.ts'

test('initializations beyond the limit wait, and start in order of arrival', async () => {
  const scheduler = new VirtualScheduler()
  const stored = Promise.withResolvers<void>()
  const started = new Set<string>()
  const initialize: ShareGroupStateDependencies['state']['initialize'] = async ({ key }) => {
    started.add(key.groupId)
    await stored.promise
    return { errorCode: ErrorCode.NONE, errorMessage: null }
  }
  const deps = { scheduler, groups: { run: async () => {} }, state: { initialize } }
  const state = new ShareGroupState(deps as unknown as ShareGroupStateDependencies)
  const client = { apiVersion: 1, clientId: 'client', clientHost: '/127.0.0.1' }
  const partitions = new Map([[topicIdOf('t'), Array.from({ length: 1_000 }, (_, partition) => partition)]])
  const groupIds = ['a', 'b', 'c', 'd', 'e']
  const results = groupIds.map((groupId) =>
    state.initialize({ client, groupId }, { stateEpoch: 2, partitions }, () => -1),
  )
  await scheduler.advance(100)
  expect([...started]).toEqual(['a', 'b'])
  expect(state.whenBegun('e')).not.toBeNull()
  stored.resolve()
  await scheduler.advance(100)
  await Promise.all(results)
  expect([...started]).toEqual(groupIds)
})
