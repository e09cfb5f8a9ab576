import { CompressionTypes } from 'kafkajs'
import type { Batch, ConsumerConfig, ConsumerSubscribeTopics, EachMessagePayload } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { collect, commits, events, filledTopic, reaches, startAt, subscriber } from './consuming.ts'
import { asDeclared, outcome, outcomes } from './normalize.ts'
import type { Scenarios } from './scenario.ts'

export const consumerScenarios: Scenarios = {
  'eachMessage gets keys, values, headers and timestamps': async (world) => {
    const topic = await world.topic('topic', 1, { 'retention.ms': '-1' })
    const timestamp = '1700000000000'
    await world.write(
      topic,
      { key: 'k', value: 'v', timestamp, headers: { one: 'a', repeated: ['x', 'y', 'z'], empty: '' } },
      { key: null, value: null, timestamp: '1600000000000' },
      { key: '', value: '', timestamp },
    )
    const payloads: EachMessagePayload[] = []
    await (await subscriber(world, topic)).run({ eachMessage: async (payload) => void payloads.push(payload) })
    await commits(world, topic, 3)
    return payloads.map(({ message: { key, value, headers, timestamp, offset, attributes }, ...rest }) => ({
      ...rest,
      message: { key, value, headers, timestamp, offset, attributes },
    }))
  },

  'eachMessage reads gzip batches and the log append time': async (world) => {
    const topic = await world.topic('topic', 1, { 'message.timestamp.type': 'LogAppendTime' })
    const messages = ['a', 'b'].map((value) => ({ value, timestamp: '5' }))
    const [result] = await world.witness.producer.send({ topic, messages, compression: CompressionTypes.GZIP })
    const times: boolean[] = []
    const values = await collect(await subscriber(world, topic), {
      eachMessage: async ({ message }) => void times.push(message.timestamp === result!.logAppendTime),
    })
    await reaches(times, 2)
    return [values, times]
  },

  'eachBatch gets the batch and its lag': async (world) => {
    const topic = await filledTopic(world, 4)
    await startAt(world, topic, '1')
    const seen: unknown[] = []
    const consumer = await subscriber(world, topic)
    await consumer.run({
      eachBatch: async ({ batch, ...calls }) => {
        seen.push(described(batch), Object.keys(calls).toSorted(), calls.isRunning(), calls.isStale())
        seen.push(calls.uncommittedOffsets())
        calls.resolveOffset('2')
        seen.push(calls.uncommittedOffsets(), await outcome(calls.heartbeat))
      },
    })
    await commits(world, topic, 4)
    return asDeclared(seen)
  },

  'a consumer emits its events in order': async (world) => {
    const topic = await filledTopic(world, 2)
    const consumer = world.own(world.kafka().consumer({ groupId: world.name('group'), maxWaitTimeInMs: 100 }))
    const batchEvents = ['START_BATCH_PROCESS', 'END_BATCH_PROCESS', 'COMMIT_OFFSETS'] as const
    const seen = events(consumer, 'CONNECT', 'GROUP_JOIN', ...batchEvents, 'STOP', 'DISCONNECT', 'CRASH', 'REBALANCING')
    const fetches = events(consumer, 'FETCH_START', 'FETCH')
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.offset) })
    await commits(world, topic, 2)
    await consumer.disconnect()
    const fetched = (numberOfBatches: number) => [
      'consumer.fetch',
      { numberOfBatches, duration: '<number>', nodeId: 1 },
    ]
    world.differs(fetches[1], { kafkajs: fetched(0), kavka: fetched(1) })
    return [seen, fetches[0], consumer.events]
  },

  'a consumer reports heartbeats and requests': async (world) => {
    const consumer = await subscriber(world, await world.topic())
    const heartbeats = events(consumer, 'HEARTBEAT')
    const apis = new Set<string>()
    consumer.on(consumer.events.REQUEST, ({ payload }) => apis.add(`${payload.apiName} ${payload.apiKey}`))
    await collect(consumer)
    await reaches(heartbeats, 2)
    await consumer.disconnect()
    return [heartbeats[0], [...apis].filter((name) => /Group |Fetch|Heartbeat|ListOffsets/.test(name)).toSorted()]
  },

  'fromBeginning applies per topic': async (world) => {
    const [early, late] = [await filledTopic(world, 2, 1, 'early'), await filledTopic(world, 3, 1, 'late')]
    const consumer = await subscriber(world, early)
    await consumer.subscribe({ topics: [late] })
    const values = await collect(consumer)
    await commits(world, early, 2)
    world.differs(await world.committed(late), { kafkajs: ['-1'], kavka: ['3'] })
    await world.write(late, 'new')
    await commits(world, late, 4)
    return values
  },

  'a regular expression subscribes to the matching topics': async (world) => {
    const topics = []
    for (const label of ['match-a', 'match-b', 'other']) topics.push(await filledTopic(world, 1, 1, label))
    const consumer = await world.consumer()
    // With the global flag, kafkajs skips the topic that follows a match in the metadata.
    const flags = world.witness.kafka instanceof world.library.Kafka ? 'i' : 'ig'
    await consumer.subscribe({ topics: [new RegExp(world.name('^MATCH-.'), flags)], fromBeginning: true })
    const joins = events(consumer, 'GROUP_JOIN')
    await reaches(await collect(consumer), 2)
    return joins
  },

  'subscribe creates an unknown topic unless that is turned off': async (world) => {
    const retry = { retries: 1, initialRetryTime: 10 }
    // On Apache Kafka, kafkajs rejects this call although the broker creates the topic.
    await outcome(() => subscriber(world, world.name('created')))
    const exists = async () => (await world.witness.admin.listTopics()).includes(world.name('created'))
    await eventually(exists, { what: 'the topic exists' })
    return outcome(() => subscriber(world, world.name('unknown'), { allowAutoTopicCreation: false, retry }))
  },

  'pause and resume stop and continue partitions': async (world) => {
    const topic = await filledTopic(world, 1, 2)
    const consumer = await subscriber(world, topic)
    const values = await collect(consumer)
    await commits(world, topic, 1, 1)
    const paused = [consumer.paused()]
    consumer.pause([{ topic, partitions: [0] }])
    paused.push(consumer.paused())
    // kafkajs delivers the records of a fetch that was in flight during the pause.
    await reaches(events(consumer, 'FETCH_START'), 1)
    await world.write(topic, 'paused', { partition: 1, value: 'running' })
    await commits(world, topic, 1, 2)
    consumer.pause([{ topic }])
    paused.push(consumer.paused())
    consumer.resume([{ topic, partitions: [0] }])
    paused.push(consumer.paused())
    await commits(world, topic, 2, 2)
    consumer.resume([{ topic }])
    return [values.slice(2), paused, consumer.paused()]
  },

  'pause in eachMessage stops after the current record': async (world) => {
    const topic = await filledTopic(world, 4)
    const consumer = await subscriber(world, topic)
    let resume = (): void => {}
    const values = await collect(consumer, {
      eachMessage: async ({ message, pause }) => {
        if (message.offset === '1') resume = pause()
      },
    })
    await commits(world, topic, 2)
    const whilePaused = [[...values], consumer.paused()]
    resume()
    await commits(world, topic, 4)
    return [whilePaused, values, consumer.paused()]
  },

  'partitionsConsumedConcurrently limits the running handlers': async (world) => {
    const topic = await filledTopic(world, 2, 4)
    const running: number[] = []
    const observed = { runningMax: 0, hasOverlap: false }
    const values = await collect(await subscriber(world, topic), {
      partitionsConsumedConcurrently: 2,
      eachMessage: async ({ partition }) => {
        observed.hasOverlap ||= running.includes(partition)
        observed.runningMax = Math.max(observed.runningMax, running.push(partition))
        await eventually(() => observed.runningMax >= 2, { what: 'two handlers run' })
        await world.committed(topic)
        running.splice(running.indexOf(partition), 1)
      },
    })
    await commits(world, topic, 2, 2, 2, 2)
    return [observed, values.toSorted((one, other) => one[0]!.localeCompare(other[0]!))]
  },

  'stop waits for the handler, and run continues from the committed offset': async (world) => {
    const topic = await filledTopic(world, 4)
    const consumer = await subscriber(world, topic)
    const seen = events(consumer, 'STOP', 'DISCONNECT')
    let stopped: Promise<void> | undefined
    const first = await collect(consumer, {
      eachMessage: async ({ message }) => {
        if (message.offset !== '1') return
        await eventually(() => stopped !== undefined, { what: 'stop is called' })
        seen.push(await world.committed(topic))
      },
    })
    await reaches(first, 2)
    stopped = consumer.stop()
    await stopped
    seen.push(await world.committed(topic))
    const second = await collect(consumer)
    await commits(world, topic, 4)
    return [first, second, seen]
  },

  'a handler can stop its consumer': async (world) => {
    const topic = await filledTopic(world, 3)
    const consumer = await subscriber(world, topic)
    const stopped = Promise.withResolvers<void>()
    const values = await collect(consumer, { eachMessage: async () => stopped.resolve(consumer.disconnect()) })
    await stopped.promise
    return [values, await world.committed(topic)]
  },

  'maxBytesPerPartition limits a batch, but a larger record batch is still read': async (world) => {
    const topic = await world.topic()
    for (const size of [600, 600, 3_000]) await world.write(topic, 'v'.repeat(size))
    const batches: string[][] = []
    const consumer = await subscriber(world, topic, { maxBytesPerPartition: 1_000 })
    await consumer.run({
      eachBatch: async ({ batch }) => void batches.push(batch.messages.map(({ offset }) => offset)),
    })
    await commits(world, topic, 3)
    return batches
  },

  'a member without partitions emits FETCH': async (world) => {
    const consumer = await world.consumer({
      partitionAssigners: [
        (args) => ({
          ...world.library.PartitionAssigners.roundRobin(args),
          assign: async ({ members }) =>
            members.map(({ memberId }) => ({
              memberId,
              memberAssignment: world.library.AssignerProtocol.MemberAssignment.encode({
                version: 0,
                assignment: {},
                userData: Buffer.alloc(0),
              }),
            })),
        }),
      ],
    })
    await consumer.subscribe({ topic: await world.topic() })
    const counts: number[] = []
    consumer.on(consumer.events.FETCH, ({ payload }) => counts.push(payload.numberOfBatches))
    await collect(consumer)
    await reaches(counts, 2)
    return counts.slice(0, 2)
  },

  'a consumer rejects invalid arguments': async (world) => {
    const topic = await world.topic()
    const create = (config: object) => () => void world.kafka().consumer(config as ConsumerConfig)
    const consumer = await subscriber(world, topic)
    const subscribe = (subscription: object) => () => consumer.subscribe(subscription as ConsumerSubscribeTopics)
    const position = { topic, partition: 0, offset: '0' }
    const beforeRun = await outcomes({
      noGroup: create({}),
      slowHeartbeat: create({ groupId: 'g', heartbeatInterval: 10_000, sessionTimeout: 10_000 }),
      noTopic: subscribe({}),
      topicsNotArray: subscribe({ topics: topic }),
      numberAsTopic: subscribe({ topics: [1] }),
      seek: () => consumer.seek(position),
      pause: () => consumer.pause([{ topic }]),
      resume: () => consumer.resume([{ topic }]),
      paused: () => consumer.paused(),
      commit: () => consumer.commitOffsets([position]),
      stop: () => consumer.stop(),
      unknownEvent: () => consumer.on('consumer.nothing' as 'consumer.stop', () => {}),
    })
    await collect(consumer)
    const whileRunning = await outcomes({
      subscribe: subscribe({ topics: [topic] }),
      run: () => consumer.run({ eachMessage: async () => {} }),
      seekNoTopic: () => consumer.seek({ ...position, topic: '' }),
      seekBadPartition: () => consumer.seek({ ...position, partition: Number.NaN }),
      seekBadOffset: () => consumer.seek({ ...position, offset: 'x' }),
      seekNegative: () => consumer.seek({ ...position, offset: '-3' }),
      pauseNoTopic: () => consumer.pause([{ topic: '' }]),
      pauseBadPartition: () => consumer.pause([{ topic, partitions: [Number.NaN] }]),
      resumeNoTopic: () => consumer.resume([{ topic: '' }]),
      commitNoTopic: () => consumer.commitOffsets([{ ...position, topic: '' }]),
      commitBadOffset: () => consumer.commitOffsets([{ ...position, offset: 'x' }]),
      commitNegative: () => consumer.commitOffsets([{ ...position, offset: '-1' }]),
      commitBadMetadata: () => consumer.commitOffsets([{ ...position, metadata: 1 as unknown as string }]),
      commitNothing: () => consumer.commitOffsets([]),
    })
    return [beforeRun, whileRunning]
  },
}

function described(batch: Batch): object {
  const { topic, partition, highWatermark, messages } = batch
  const methods = ['isEmpty', 'firstOffset', 'lastOffset', 'offsetLag', 'offsetLagLow'] as const
  const results = Object.fromEntries(methods.map((name) => [name, batch[name]()]))
  return { topic, partition, highWatermark, offsets: messages.map(({ offset }) => offset), ...results }
}
