/** What a user does to cause an error, and to follow its advice. */
import { commitOffsets, createPartitions, deleteGroup, deleteTopics, throwFirstError } from '@kavka/client'
import { Serdes } from '@kavka/streams'
import type { KStream, StreamsConfig } from '@kavka/streams'
import { latestValues, NUMBERS } from '../../streams/event-topics.ts'
import type { Define } from './scripted-application.ts'
import { withSimulatedApplication } from './simulated-application.ts'
import type { Instance, SimulatedApplication } from './simulated-application.ts'

export const KEYS = Array.from({ length: 30 }, (_, index) => `key${index}`)

/** `topics` has the partition counts. The results go to the topic `out`. */
export function withRemedySteps(
  topics: Record<string, number>,
  scenario: (steps: RemedySteps, world: SimulatedApplication) => Promise<void>,
): Promise<void> {
  return withSimulatedApplication(async (world) => {
    for (const [name, count] of Object.entries({ ...topics, out: 1 })) await world.topics.create([name], count)
    await scenario(new RemedySteps(world), world)
  })
}

export function count(stream: KStream<string | null, number | null>, store = 's'): void {
  stream.groupByKey(NUMBERS).count({ store, value: Serdes.long }).toStream().to('out', NUMBERS)
}

class RemedySteps {
  readonly #world: SimulatedApplication

  constructor(world: SimulatedApplication) {
    this.#world = world
  }

  /** Writes one record for each of `KEYS`. */
  async write(
    topic: string,
    value: number,
    more: { time?: number; partitionOf?: (key: string) => number } = {},
  ): Promise<void> {
    const { time = Math.floor(this.#world.client.process.wallMs()), partitionOf } = more
    const write = (key: string) =>
      this.#world.topics.write(topic, [{ key, value, time }], partitionOf ? { partition: partitionOf(key) } : {})
    await Promise.all(KEYS.map(write))
  }

  /** Waits until the latest result of each of `KEYS` is `value`. */
  expectAll(value: number): Promise<void> {
    const expected = Object.fromEntries(KEYS.map((key) => [key, value]))
    return this.#world.eventually(async () =>
      expect(latestValues(await this.#world.topics.read('out'))).toEqual(expected),
    )
  }

  /** Runs an instance until all results are `value`, and closes it. */
  async runUntil(value: number, define: Define, config?: Partial<StreamsConfig>): Promise<Instance> {
    const instance = this.#world.spawn(define, config)
    await this.expectAll(value)
    await instance.application.close()
    return instance
  }

  /** Runs an instance until it stops. It must have committed no result. */
  async expectStop(define: Define, error: RegExp, config?: Partial<StreamsConfig>): Promise<void> {
    const before = await this.#world.topics.read('out')
    await expect(this.#world.launch(define, undefined, config).then(({ stopped }) => stopped)).rejects.toThrow(error)
    expect(await this.#world.topics.read('out')).toEqual(before)
  }

  async grow(name: string, count: number): Promise<void> {
    const { admin } = this.#world
    throwFirstError(await createPartitions(admin, [{ name, count }]))
    await this.#world.until(() =>
      admin.refresh([name]).then(() => admin.cluster.topic(name)?.partitions.length === count),
    )
  }

  /** The requests of `kavka streams reset`. */
  async reset(inputs: readonly string[], internalTopics: readonly string[]): Promise<void> {
    const { admin } = this.#world
    throwFirstError(await deleteTopics(admin, internalTopics))
    await deleteGroup(admin, 'app')
    await admin.refresh(inputs)
    const offsets = inputs.flatMap((topic) =>
      admin.cluster.topic(topic)!.partitions.map(({ partition }) => ({ topic, partition, offset: 0 })),
    )
    await commitOffsets(admin, 'app', offsets)
  }
}
