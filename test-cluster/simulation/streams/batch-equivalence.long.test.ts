/** Random topologies must give the batch result at any partition speed, with any instances, and through restarts. */
import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { chosenSeeds } from '@kavka/testkit'
import { HOUR, latestValues, MINUTE, NUMBERS } from '../../streams/event-topics.ts'
import type { Event } from '../../streams/event-topics.ts'
import { RandomTopology } from './random-topology.ts'
import type { Numbers, Pipeline } from './random-topology.ts'
import type { Define } from './scripted-application.ts'
import { withSimulatedApplication } from './simulated-application.ts'
import type { Instance, SimulatedApplication } from './simulated-application.ts'

const EVENTS = 100
/** The key of the record that closes all windows. */
const END = 'end'

/** Whole minutes make many records fall on the bounds of windows and grace periods. */
function randomEvents(random: Random, startMs: number, grace: number): Event[] {
  const keys = 2 + random.below(6)
  return Array.from({ length: EVENTS }, (_, index) => ({
    key: `k${random.below(keys)}`,
    value: random.below(1_000_000),
    time: startMs + (3 * index - random.below(grace / MINUTE + 1)) * MINUTE,
  }))
}

/** A task waits while its serde prepares a record. Each instance gives each key of each topic its own delay. */
function withRandomSpeeds(pipeline: Pipeline, random: Random): Define {
  return (builder, { process }) => {
    const delays = new Map<string, number>()
    const prepared = new WeakSet<Buffer>()
    const prepareFor = (key: Buffer, topic: string): Promise<void> | undefined => {
      const delayMs = delays.get(topic + String(key)) ?? [0, 0, 0, 5, 60][random.below(5)]!
      delays.set(topic + String(key), delayMs)
      if (delayMs === 0 || prepared.has(key)) return undefined
      prepared.add(key)
      return process.sleep(delayMs)
    }
    const serdes = { ...NUMBERS, key: { ...NUMBERS.key, prepareFor } }
    const sources = new Map<string, Numbers>()
    const source = (topic: string): Numbers => {
      if (!sources.has(topic)) sources.set(topic, builder.stream(topic, serdes) as Numbers)
      return sources.get(topic)!.filter((key) => key !== END)
    }
    pipeline.build({ source, serdes, pause: () => process.sleep(random.below(20)) }).to('out', NUMBERS)
  }
}

/** Returns the instances that still run. */
async function runWithRestarts(world: SimulatedApplication, define: Define, random: Random): Promise<Instance[]> {
  const config = { lateRecordTopic: 'late', partitionIdleTimeout: random.below(2_000) }
  const instances = Array.from({ length: 1 + random.below(3) }, () => world.spawn(define, config))
  for (let restarts = random.below(3); restarts > 0; restarts--) {
    await world.sleep(random.below(3_000))
    const { host, application, disk } = instances.shift()!
    const isCrash = random.below(2) === 0
    if (isCrash) host.process.pause()
    else await application.close()
    instances.push(world.spawn(define, config, isCrash ? disk : undefined))
  }
  return instances
}

test.each(chosenSeeds(4))('seed %i gives the batch result', (seed) =>
  withSimulatedApplication(async (world) => {
    const { topics } = world
    const random = seededRandom(seed)
    const nowMs = Math.floor(world.client.process.wallMs() / HOUR) * HOUR
    const grace = [0, 5, 15][random.below(3)]! * MINUTE
    const inputs = new Map(['a', 'b'].map((topic) => [topic, randomEvents(random, nowMs - 12 * HOUR, grace)]))
    const pipeline = new RandomTopology(random, inputs, grace).generate()
    const define = withRandomSpeeds(pipeline, random)
    await topics.create([...inputs.keys()], 2 + random.below(3))
    await topics.create(['out', 'late'], 1)

    const stopIndex = random.below(EVENTS)
    for (const [topic, events] of inputs) await topics.write(topic, events.slice(0, stopIndex))
    const instances = await runWithRestarts(world, define, random)
    await world.sleep(random.below(6_000))
    await Promise.all(instances.map(({ application }) => application.close()))
    for (const [topic, events] of inputs)
      await topics.write(topic, [...events.slice(stopIndex), { key: END, value: 0, time: nowMs }])
    await runWithRestarts(world, define, random)

    const { description, expected } = pipeline
    await world.eventually(async () => {
      const found = { late: await topics.read('late'), results: latestValues(await topics.read('out')) }
      expect({ [description]: found }).toEqual({ [description]: { late: [], results: latestValues(expected) } })
    }, 120_000)
  }),
)
