import { integerOf, optionsOf } from '../dsl/arguments.ts'
import { serdesOf } from '../dsl/flow.ts'
import { TypedStore } from '../operators/typed-store.ts'
import { userStore } from '../operators/user-store.ts'
import { compile } from '../topology/compile.ts'
import type { CompiledTopology } from '../topology/topology.ts'
import { StreamsError } from '../types/errors.ts'
import type { KeyValueStore } from '../types/processor.ts'
import type { ReadOnlySessionStore, ReadOnlyWindowStore } from '../types/queries.ts'
import type { DropReason } from '../types/record.ts'
import type { Serde } from '../types/serde.ts'
import type { ProducedRecord, TestDriverOptions, TestInputTopic, TestOutputTopic } from '../types/test-driver.ts'
import type { Topology } from '../types/topology.ts'
import { DrivenTasks } from './driven-tasks.ts'
import { type FoundStore, readSessions, readWindows } from './windowed-stores.ts'

/**
 * Runs a topology without a broker or a disk. Every topic has one partition, and each input is processed and committed
 * before `pipe` returns. With an asynchronous map or timer, await `settled()` before you read the results.
 */
export class TopologyTestDriver {
  readonly #topology: CompiledTopology
  readonly #tasks: DrivenTasks
  #nowMs: number
  #isClosed = false

  /** If a serde needs the schema registry, use `TopologyTestDriver.create`. */
  constructor(topology: Topology, options: TestDriverOptions = {}) {
    optionsOf('TopologyTestDriver', options, ['applicationId', 'wallClockTime', 'deadLetterTopic', 'lateRecordTopic'])
    this.#topology = compile(topology, options.applicationId ?? 'test')
    this.#nowMs = integerOf('TopologyTestDriver', 'wallClockTime', options.wallClockTime ?? 0, 0)
    this.#tasks = new DrivenTasks(this.#topology, () => this.#nowMs, options)
  }

  /** Prepares the topology's serdes, then creates the driver. */
  static async create(topology: Topology, options: TestDriverOptions = {}): Promise<TopologyTestDriver> {
    await compile(topology, options.applicationId ?? 'test').prepare()
    return new TopologyTestDriver(topology, options)
  }

  /** The number of dropped records by reason. */
  get dropped(): Readonly<Record<DropReason, number>> {
    return { ...this.#tasks.dropped }
  }

  /** By join name, the number of records that found a partner when they arrived, and of those that found none. */
  get joins(): Record<string, { readonly matches: number; readonly misses: number }> {
    return Object.fromEntries(Array.from(this.#tasks.joins, ([join, counts]) => [join, { ...counts }]))
  }

  input<K, V>(topic: string, serdes: { readonly key: Serde<K>; readonly value: Serde<V> }): TestInputTopic<K, V> {
    const { key: keySerde, value: valueSerde } = serdesOf('input', { ...serdes })
    const topics = this.#topology.subtopologies.flatMap(({ sources }) => sources.map((source) => source.topic))
    topics.push(...this.#topology.globalTables.map((table) => table.topic))
    if (!topics.includes(topic)) {
      throw new StreamsError(`input(): the topology does not read topic ${topic}; it reads ${topics.join(', ')}`)
    }
    const encode = (serde: Serde<unknown>, data: unknown) =>
      data === null || data === undefined ? null : serde.serialize(data, topic)
    return {
      pipe: (key, value, timestamp = this.#nowMs, headers = []) => {
        this.#tasks.deliver({ topic, key: encode(keySerde, key), value: encode(valueSerde, value), timestamp, headers })
        this.#run()
      },
    }
  }

  /** Reads any topic that the topology writes, including internal topics and the dead-letter topic. */
  output<K, V>(topic: string, serdes: { readonly key: Serde<K>; readonly value: Serde<V> }): TestOutputTopic<K, V> {
    serdesOf('output', { ...serdes })
    const read = () =>
      this.takeRecords(topic).map(({ key, value, timestamp, headers }) => ({
        key: key === null ? null : serdes.key.deserialize(key, topic),
        value: value === null ? null : serdes.value.deserialize(value, topic),
        timestamp,
        headers,
      }))
    return { read, readPairs: () => read().map(({ key, value }) => [key, value]) }
  }

  /** Removes and returns the produced records of one topic, or of all topics, with their bytes. */
  takeRecords(topic?: string): ProducedRecord[] {
    const tasks = this.#tasks
    if (tasks.pending.length > 0) {
      this.#run()
      throw new StreamsError('The topology has pending asynchronous work; await driver.settled() before you read')
    }
    const { taken = [], kept = [] } = Object.groupBy(tasks.produced, (record) =>
      topic === undefined || record.topic === topic ? 'taken' : 'kept',
    )
    tasks.produced = kept
    return taken
  }

  store<K, V>(name: string): KeyValueStore<K, V> {
    const globalStore = this.#tasks.globalTables.userStore<K, V>(name)
    if (globalStore !== undefined) return globalStore
    const found = this.#findStore(name, 'keyValue')
    return userStore(name, new TypedStore(found, found), () => this.#nowMs) as KeyValueStore<K, V>
  }

  windowStore<K, V>(name: string): ReadOnlyWindowStore<K, V> {
    return readWindows(this.#findStore(name, 'window')) as ReadOnlyWindowStore<K, V>
  }

  sessionStore<K, V>(name: string): ReadOnlySessionStore<K, V> {
    return readSessions(this.#findStore(name, 'session')) as ReadOnlySessionStore<K, V>
  }

  /** Fires the wall-clock timers that become due, once each. */
  advanceWallClockTime(milliseconds: number): void {
    this.#nowMs += integerOf('advanceWallClockTime', 'milliseconds', milliseconds, 0)
    this.#run()
  }

  /** Resolves when all input is processed and no asynchronous work is pending. Rejects if processing fails. */
  async settled(): Promise<void> {
    this.#run()
    for (let { pending } = this.#tasks; pending.length > 0; { pending } = this.#tasks) {
      await Promise.race(pending)
      this.#run()
    }
  }

  close(): void {
    this.#isClosed = true
    for (const { task } of this.#tasks.all) task.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #run(): void {
    if (this.#isClosed) throw new StreamsError('The test driver is closed')
    this.#tasks.run()
  }

  #findStore(name: string, kind: string): FoundStore {
    for (const { subtopology, state } of this.#tasks.all) {
      const spec = subtopology.stores.find((it) => it.name === name)
      const serdes = subtopology.storeSerdes.get(name)
      if (spec === undefined || serdes === undefined) continue
      if (spec.kind !== kind) throw new StreamsError(`Store ${name} is a ${spec.kind} store, not a ${kind} store`)
      return { ...serdes, spec, state, applicationId: subtopology.applicationId }
    }
    const names = this.#topology.subtopologies.flatMap(({ stores }) => stores.map((spec) => spec.name))
    throw new StreamsError(`The topology has no store ${name}; its stores are ${names.join(', ') || 'none'}`)
  }
}
