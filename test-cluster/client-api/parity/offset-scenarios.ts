import { eventually } from '../../support/process/eventually.ts'
import { collect, commits, events, filledTopic, reaches, startAt, subscriber } from './consuming.ts'
import { asDeclared } from './normalize.ts'
import type { Scenarios } from './scenario.ts'

export const offsetScenarios: Scenarios = {
  'eachBatch gets the unresolved records again': async (world) => {
    const topic = await filledTopic(world, 5)
    const consumer = await subscriber(world, topic)
    const seen = events(consumer, 'COMMIT_OFFSETS')
    await consumer.run({
      eachBatchAutoResolve: false,
      eachBatch: async ({ batch: { messages }, resolveOffset }) => {
        seen.push(messages.map(({ offset }) => offset))
        for (const { offset } of messages.slice(0, 2)) resolveOffset(offset)
      },
    })
    await commits(world, topic, 5)
    await consumer.stop()
    return seen
  },

  'autoCommitThreshold commits within a batch': async (world) => {
    const topic = await filledTopic(world, 5)
    const consumer = await subscriber(world, topic)
    const seen = events(consumer, 'COMMIT_OFFSETS')
    await consumer.run({ autoCommitThreshold: 2, eachMessage: async ({ message }) => void seen.push(message.offset) })
    await commits(world, topic, 5)
    await consumer.stop()
    return seen
  },

  'autoCommitInterval commits within a batch': async (world) => {
    const topic = await filledTopic(world, 3)
    const seen: string[][] = []
    await collect(await subscriber(world, topic), {
      autoCommitInterval: 1,
      eachMessage: async () => {
        seen.push(await world.committed(topic))
        await new Promise((resolve) => setTimeout(resolve, 5))
      },
    })
    await commits(world, topic, 3)
    return seen
  },

  'commitOffsetsIfNecessary follows the threshold or commits the given offsets': async (world) => {
    const topic = await filledTopic(world, 6)
    const seen: unknown[] = []
    const consumer = await subscriber(world, topic)
    await consumer.run({
      autoCommitThreshold: 2,
      eachBatch: async ({ resolveOffset, commitOffsetsIfNecessary, uncommittedOffsets }) => {
        for (const offset of ['0', '1', '2']) {
          resolveOffset(offset)
          await commitOffsetsIfNecessary()
          seen.push(await world.committed(topic), uncommittedOffsets())
        }
        await commitOffsetsIfNecessary(uncommittedOffsets())
        seen.push(await world.committed(topic), uncommittedOffsets())
      },
    })
    await commits(world, topic, 6)
    return asDeclared(seen)
  },

  'without autoCommit only commitOffsets commits': async (world) => {
    const topic = await filledTopic(world, 3, 2)
    const consumer = await subscriber(world, topic)
    const seen = events(consumer, 'COMMIT_OFFSETS')
    const values = await collect(consumer, { autoCommit: false })
    await reaches(values, 6)
    seen.push(await world.committed(topic))
    await consumer.commitOffsets([{ topic, partition: 1, offset: '2', metadata: 'note' }])
    await world.write(topic, { partition: 1, value: 'later' })
    await reaches(values, 7)
    await consumer.disconnect()
    const [{ partitions } = { partitions: [] }] = await world.witness.admin.fetchOffsets({
      groupId: world.name('group'),
    })
    return [seen, values.slice(6), partitions]
  },

  'seek moves to an offset or to the beginning': async (world) => {
    const topic = await filledTopic(world, 3)
    const consumer = await subscriber(world, topic)
    const values = await collect(consumer)
    for (const [offset, count] of [
      ['1', 3],
      ['-2', 5],
    ] as const) {
      await reaches(values, count)
      await commits(world, topic, 3)
      consumer.seek({ topic, partition: 0, offset })
    }
    await reaches(values, 8)
    await commits(world, topic, 3)
    return values
  },

  'seek right after run sets the first offset': async (world) => {
    const topic = await filledTopic(world, 4)
    const consumer = await subscriber(world, topic)
    const running = collect(consumer)
    consumer.seek({ topic, partition: 0, offset: '2' })
    await commits(world, topic, 4)
    return running
  },

  'seek moves to the end': async (world) => {
    const topic = await filledTopic(world, 3)
    await startAt(world, topic, '0')
    const consumer = await world.consumer()
    await consumer.subscribe({ topic })
    const values = await collect(consumer, {
      eachMessage: async ({ message }) => {
        if (message.offset === '0') consumer.seek({ topic, partition: 0, offset: '-1' })
      },
    })
    await reaches(values, 1)
    await reaches(events(consumer, 'FETCH'), 3)
    await world.write(topic, 'new')
    await commits(world, topic, 4)
    return values
  },

  'seek in eachMessage drops the rest of the batch': async (world) => {
    const topic = await filledTopic(world, 6)
    const consumer = await subscriber(world, topic)
    const values = await collect(consumer, {
      eachMessage: async ({ message }) => {
        if (message.offset === '1') consumer.seek({ topic, partition: 0, offset: '4' })
      },
    })
    await commits(world, topic, 6)
    return values
  },

  'seek in eachBatch makes the batch stale': async (world) => {
    const topic = await filledTopic(world, 4)
    const consumer = await subscriber(world, topic)
    const seen: unknown[] = []
    await consumer.run({
      eachBatch: async ({ batch, isStale }) => {
        if (batch.firstOffset() === '0') consumer.seek({ topic, partition: 0, offset: '2' })
        seen.push([batch.firstOffset(), isStale()])
      },
    })
    await reaches(seen, 2)
    await commits(world, topic, 4)
    return seen
  },

  'seek commits its offset only with autoCommit': async (world) => {
    const topic = await filledTopic(world, 3)
    const seen = []
    for (const autoCommit of [true, false]) {
      const groupId = world.name(`group-${autoCommit}`)
      const consumer = await subscriber(world, topic, { groupId })
      const atSeek: string[][] = []
      const values = await collect(consumer, {
        autoCommit,
        eachMessage: async () => void atSeek.push(await world.committed(topic, groupId)),
      })
      await reaches(atSeek, 3)
      await reaches(events(consumer, 'FETCH'), 1)
      consumer.seek({ topic, partition: 0, offset: '2' })
      await reaches(atSeek, 4)
      await consumer.disconnect()
      seen.push([values, atSeek[3], await world.committed(topic, groupId)])
    }
    return seen
  },

  'an offset out of range is reset': async (world) => {
    const topic = await filledTopic(world, 4)
    for (const label of ['group', 'latest']) await startAt(world, topic, '1', world.name(label))
    await world.witness.admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '2' }] })
    const earliest = await subscriber(world, topic)
    const latest = await world.consumer({ groupId: world.name('latest') })
    await latest.subscribe({ topic })
    const crashes = [events(earliest, 'CRASH'), events(latest, 'CRASH')]
    const values = [await collect(earliest), await collect(latest)]
    await reaches(events(latest, 'FETCH'), 3)
    await world.write(topic, 'new')
    await Promise.all([
      commits(world, topic, 5),
      eventually(() => values[1]!.includes('new'), { what: 'the new record arrives' }),
    ])
    world.differs(values[1], { kafkajs: ['new'], kavka: ['0:2', '0:3', 'new'] })
    return [values[0], crashes]
  },
}
