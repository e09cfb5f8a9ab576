import type { Admin, KafkaJSDeleteGroupsError } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { outcomes } from './normalize.ts'
import type { Scenarios } from './scenario.ts'
import type { World } from './world.ts'

/** Each change of offsets takes kafkajs five seconds, so a scenario makes only one at a time. */
export const adminGroupScenarios: Scenarios = {
  'setOffsets commits the offsets that fetchOffsets returns': async (world) => {
    const { admin, topic, groupId } = await groupOf(world)
    const fetch = (options: object) => fetchSorted(admin, { groupId, ...options })
    return outcomes({
      unknownGroup: () => fetch({}),
      none: () => fetch({ topics: [topic] }),
      set: () => admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '1' }] }),
      all: () => fetch({}),
      committed: () => world.committed(topic),
      unknownTopic: () => fetch({ topics: [world.name('unknown')] }),
      resetUnknownTopic: () => admin.resetOffsets({ groupId, topic: world.name('unknown'), earliest: true }),
      deleted: () => admin.deleteGroups([groupId]),
      gone: () => fetch({}),
    })
  },

  'resetOffsets moves a group to the start or the end': async (world) => {
    const { admin, topic, groupId } = await groupOf(world)
    const other = { groupId: world.name('other'), topic, earliest: false }
    const reset = admin.resetOffsets({ groupId, topic, earliest: true })
    const otherAdmin = await world.admin()
    await Promise.all([reset, otherAdmin.resetOffsets(other)])
    world.differs([await world.committed(topic), await world.committed(topic, other.groupId)].join(' '), {
      kafkajs: '-2,-2 -1,-1',
      kavka: '0,0 3,0',
    })
  },

  'resolveOffsets commits the end of partitions without an offset': async (world) => {
    const { admin, topic, groupId } = await groupOf(world)
    return [await fetchSorted(admin, { groupId, topics: [topic], resolveOffsets: true }), await world.committed(topic)]
  },

  'an active group is described, but not changed': async (world) => {
    const { admin, topic, groupId } = await groupOf(world)
    const consumer = await world.consumer({}, world.witness.kafka)
    await consumer.subscribe({ topic })
    await consumer.run({ eachMessage: async () => {} })
    const describe = async (id: string) => (await admin.describeGroups([id])).groups
    await eventually(async () => (await describe(groupId))[0]!.state === 'Stable', { what: 'the group is stable' })
    const groupsOf = (error: KafkaJSDeleteGroupsError) => [error, error.groups]
    return outcomes({
      listed: async () => (await admin.listGroups()).groups.filter((group) => group.groupId === groupId),
      described: () => describe(groupId),
      unknown: () => describe(world.name('unknown')),
      set: () => admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '1' }] }),
      reset: () => admin.resetOffsets({ groupId, topic, earliest: true }),
      resolve: () => admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets: true }),
      deleted: () => admin.deleteGroups([groupId]).catch(groupsOf),
      deleteUnknown: () => admin.deleteGroups([world.name('unknown')]).catch(groupsOf),
    })
  },
}

/** The topic has three records in partition 0, and none in partition 1. */
async function groupOf(world: World) {
  const topic = await world.topic('topic', 2)
  await world.write(topic, 'a', 'b', 'c')
  // kafkajs does not retry fetchOffsets while the coordinator is loading.
  await eventually(() => world.committed(topic), { what: 'the coordinator is ready' })
  return { admin: await world.admin(), topic, groupId: world.name('group') }
}

async function fetchSorted(admin: Admin, options: Parameters<Admin['fetchOffsets']>[0]) {
  return (await admin.fetchOffsets(options)).map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.toSorted((one, other) => one.partition - other.partition),
  }))
}
