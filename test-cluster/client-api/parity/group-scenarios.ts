import type { Consumer, EachBatchHandler, IMemberAssignment, PartitionAssigner } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { collect, commits, events, filledTopic, reaches, subscriber } from './consuming.ts'
import type { Scenarios } from './scenario.ts'

export const groupScenarios: Scenarios = {
  'a group rebalances when a member joins and leaves': async (world) => {
    const topic = await filledTopic(world, 1, 4)
    const [first, second] = [await subscriber(world, topic), await subscriber(world, topic)]
    const seen: unknown[] = []
    first.on(first.events.REBALANCING, ({ payload }) => seen.push(payload))
    first.on(first.events.GROUP_JOIN, ({ payload }) => seen.push(payload.memberAssignment[topic]!.length))
    const joins = [assignments(first), assignments(second)] as const
    const values = [await collect(first)]
    await commits(world, topic, 1, 1, 1, 1)
    values.push(await collect(second))
    await reaches(joins[0], 2)
    await world.write(topic, ...[0, 1, 2, 3].map((partition) => ({ partition, value: `${partition}:1` })))
    await commits(world, topic, 2, 2, 2, 2)
    await second.disconnect()
    await reaches(joins[0], 3)
    const shares = divisionOf([joins[0][1]![topic], joins[1][0]![topic]])
    return [[...seen], shares, values.map(({ length }) => length), values.flat().toSorted()]
  },

  'describeGroup shows the members with their subscription and assignment': async (world) => {
    const topic = await world.topic('topic', 2)
    const consumer = await subscriber(world, topic)
    await collect(consumer)
    const { members, ...group } = await consumer.describeGroup()
    const { MemberMetadata, MemberAssignment } = world.library.AssignerProtocol
    const decoded = members.map(({ memberMetadata, memberAssignment, ...member }) => ({
      ...member,
      topics: MemberMetadata.decode(memberMetadata)!.topics,
      partitions: MemberAssignment.decode(memberAssignment)!.assignment[topic]!.toSorted(),
    }))
    await consumer.disconnect()
    await consumer.connect()
    return [group, decoded, await consumer.describeGroup()]
  },

  'a custom assigner gets the members and their user data, and decides the assignment': async (world) => {
    const topic = await filledTopic(world, 1, 3)
    const { MemberMetadata, MemberAssignment } = world.library.AssignerProtocol
    const seen: unknown[] = []
    const assigner: PartitionAssigner = ({ cluster, groupId, logger }) => ({
      name: 'LastPartition',
      version: 1,
      protocol: ({ topics }) => ({
        name: 'LastPartition',
        metadata: MemberMetadata.encode({ version: 1, topics, userData: Buffer.from('zone-a') }),
      }),
      assign: async ({ members, topics }) => {
        const partitions = cluster.findTopicPartitionMetadata(topic).map(({ partitionId }) => partitionId)
        seen.push(groupId, typeof logger.debug, topics, partitions.toSorted())
        return members.map(({ memberId, memberMetadata }) => {
          seen.push(memberId, MemberMetadata.decode(memberMetadata))
          const assignment = { [topic]: [Math.max(...partitions)] }
          return { memberId, memberAssignment: MemberAssignment.encode({ version: 1, assignment, userData: EMPTY }) }
        })
      },
    })
    const consumer = await subscriber(world, topic, { partitionAssigners: [assigner] })
    const joins = events(consumer, 'GROUP_JOIN')
    const values = await collect(consumer)
    await commits(world, topic, -1, -1, 1)
    return [seen, joins, values]
  },

  'a member of this library shares a group with a kafkajs member, as leader and as follower': async (world) => {
    const topic = await world.topic('topic', 4)
    const shares = []
    for (const order of ['leader', 'follower']) {
      const config = { groupId: world.name(order) }
      const members = [await world.consumer(config), await world.consumer(config, world.witness.kafka)]
      if (order === 'follower') members.reverse()
      const joins = members.map(assignments)
      for (const member of members) {
        await member.subscribe({ topic })
        await collect(member)
      }
      const latest = () => joins.map((list) => list.at(-1)?.[topic]?.toSorted())
      await eventually(() => latest().every((partitions) => partitions?.length === 2), { what: 'a rebalance' })
      shares.push(divisionOf(latest()))
      await Promise.all(members.map((member) => member.disconnect()))
    }
    return shares
  },

  'a rebalance waits for the running handler, whose record is committed': async (world) => {
    const topic = await filledTopic(world, 1)
    const [first, second] = [await subscriber(world, topic), await subscriber(world, topic)]
    const isRebalancing = async () =>
      (await world.witness.admin.describeGroups([world.name('group')])).groups[0]!.state === 'PreparingRebalance'
    const eachMessage = async () => {
      await eventually(isRebalancing, { what: 'a rebalance starts' })
    }
    const values = [await collect(first, { eachMessage })]
    await reaches(values[0]!, 1)
    values.push(await collect(second))
    return [await world.committed(topic), values]
  },

  'heartbeat rejects in eachBatch during a rebalance, and the resolved records stay handled': async (world) => {
    const topic = await filledTopic(world, 3)
    const [starts, errors]: [unknown[], unknown[]] = [[], []]
    const eachBatch: EachBatchHandler = async ({ batch, resolveOffset, heartbeat }) => {
      if (starts.push(batch.firstOffset()) > 1) return
      resolveOffset('0')
      errors.push(await eventually(() => heartbeat().catch((error: unknown) => error), { what: 'a rebalance' }))
      throw errors[0]
    }
    await (await subscriber(world, topic)).run({ eachBatch })
    await reaches(starts, 1)
    await (await subscriber(world, topic)).run({ eachBatch })
    await commits(world, topic, 3)
    return [starts, errors]
  },

  'a group reads a partition that is added later': async (world) => {
    const topic = await filledTopic(world, 1)
    const consumer = await subscriber(world, topic, { metadataMaxAge: 100 })
    const values = await collect(consumer)
    await commits(world, topic, 1)
    await world.witness.admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] })
    await eventually(async () => (await world.witness.admin.fetchTopicOffsets(topic)).length === 2, {
      what: 'a leader',
    })
    const producer = await world.producer({}, world.witness.kafka)
    await producer.send({ topic, messages: [{ partition: 1, value: 'added' }] })
    await reaches(values, 2)
    return values
  },

  'a member without partitions joins with an empty assignment': async (world) => {
    const topic = await world.topic()
    const members = [await subscriber(world, topic), await subscriber(world, topic)]
    const joins = members.map(assignments)
    for (const member of members) await collect(member)
    await reaches(joins[0]!, 2)
    return joins.map((list) => JSON.stringify(list.at(-1))).toSorted()
  },

  'AssignerProtocol encodes and decodes the same bytes': async ({ library }) => {
    const { MemberMetadata, MemberAssignment } = library.AssignerProtocol
    const metadata = MemberMetadata.encode({ version: 1, topics: ['a', 'b'], userData: Buffer.from('u') })
    const assignment = MemberAssignment.encode({ version: 0, assignment: { a: [2, 0], b: [] }, userData: EMPTY })
    const decoded = [
      MemberMetadata.decode(metadata),
      MemberAssignment.decode(assignment),
      MemberAssignment.decode(EMPTY),
    ]
    return [metadata, assignment, decoded]
  },
}

const EMPTY = Buffer.alloc(0)

/** kafkajs assigns partitions in the order of the metadata response, which Apache Kafka 2.1 does not sort. */
function divisionOf(shares: readonly (readonly number[] | undefined)[]): object {
  return { sizes: shares.map((share) => share?.length), partitions: shares.flat().toSorted() }
}

function assignments(consumer: Consumer): IMemberAssignment[] {
  const seen: IMemberAssignment[] = []
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => seen.push(payload.memberAssignment))
  return seen
}
