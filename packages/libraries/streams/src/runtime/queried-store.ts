/** Routes a query of one store to the running tasks, and finds the instance that owns a key. */
import { partitionOfKey } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { assert, assertPresent } from '@kavka/kernel'
import { changelogTopicOf } from '../operators/store-serdes.ts'
import { binaryOf, bytesOf } from '../state/binary-string.ts'
import type { StoreSpec } from '../state/store-spec.ts'
import type { TaskState } from '../state/task-state.ts'
import type { CompiledTopology, Subtopology } from '../topology/topology.ts'
import type { HostInfo, KeyQueryMetadata } from '../types/application.ts'
import { InvalidStateStoreError, StreamsError } from '../types/errors.ts'
import type { Serde } from '../types/serde.ts'
import { partsOf, taskIdOf } from './base/task-id.ts'
import type { ProcessingLoop } from './processing-loop.ts'
import { inputTopicsOf } from './tasks/held-task.ts'

/** Returns null before the start and after the close. */
export type Current = () => {
  readonly loop: ProcessingLoop
  readonly admin: KafkaClient
  readonly globalState: TaskState
} | null
type ViewClass<View> = new (...parameters: never[]) => View

const METHODS: Partial<Record<StoreSpec['kind'], string>> = {
  keyValue: 'store',
  window: 'windowStore',
  session: 'sessionStore',
}

/** One store across its partitions. It stays valid through rebalances. */
export class QueriedStore<K, V> {
  readonly #name: string
  readonly #topic: string
  readonly #subtopology: Subtopology
  readonly #serdes: { readonly key: Serde<K>; readonly value: Serde<V> }
  readonly #current: Current

  constructor(topology: CompiledTopology, current: Current, name: string, kind?: StoreSpec['kind']) {
    const stores = topology.subtopologies
      .flatMap((subtopology) => subtopology.stores.map((spec) => ({ ...spec, subtopology })))
      .filter((store) => store.kind in METHODS)
    const store = stores.find((one) => one.name === name)
    const globalNames = topology.globalTables.map(({ spec }) => spec.name)
    if (globalNames.includes(name))
      throw new StreamsError(`Store ${name} is a global table, which every instance has. Query it with store()`)
    if (store === undefined) {
      const names = [...stores.map((one) => one.name), ...globalNames].join(', ') || 'none'
      throw new StreamsError(`Unknown store "${name}". The stores that can be queried are: ${names}`)
    }
    if (kind !== undefined && store.kind !== kind)
      throw new StreamsError(`Store ${name} is a ${store.kind} store. Query it with ${METHODS[store.kind]}()`)
    this.#name = name
    this.#topic = changelogTopicOf(topology.applicationId, name)
    this.#subtopology = store.subtopology
    const serdes = assertPresent(store.subtopology.storeSerdes.get(name), 'a store has serdes')
    this.#serdes = serdes as { key: Serde<K>; value: Serde<V> }
    this.#current = current
  }

  keyBytes(key: K): string {
    if (key === null || key === undefined) throw new StreamsError(`Cannot query store ${this.#name} with key ${key}`)
    this.#started()
    return binaryOf(this.#serdes.key.serialize(key, this.#topic))
  }

  key(bytes: string): K {
    return this.#serdes.key.deserialize(bytesOf(bytes), this.#topic)
  }

  value(bytes: string): V {
    return this.#serdes.value.deserialize(bytesOf(bytes), this.#topic)
  }

  metadata(key: K): KeyQueryMetadata {
    const partition = this.#partitionOf(this.keyBytes(key))
    const { membership } = this.#started().loop
    const inputs = inputTopicsOf(this.#subtopology)
    const hostsOf = (role: 'activePartitions' | 'standbyPartitions'): HostInfo[] =>
      membership.endpoints
        .filter((one) =>
          one[role].some(({ topic, partitions }) => inputs.includes(topic) && partitions.includes(partition)),
        )
        .map(({ userEndpoint: { host, port } }) => ({ host, port }))
    return {
      partition,
      activeHost: hostsOf('activePartitions')[0] ?? null,
      standbyHosts: hostsOf('standbyPartitions'),
      isLocal: membership.target?.get(taskIdOf(this.#subtopology.id, partition)) === 'active',
    }
  }

  /** Reads every local task, because a producer or a processor may have put the key into another partition. */
  find<View, Found>(kind: ViewClass<View>, key: string, read: (view: View) => Found | undefined): Found | undefined {
    const views = this.#views(kind)
    const home = views.get(this.#partitionOf(key))
    for (const view of new Set([...(home ? [home] : []), ...views.values()])) {
      const found = read(view)
      if (found !== undefined) return found
    }
    if (home === undefined) throw this.#notRunning(this.#partitionOf(key))
    return undefined
  }

  /** Throws if the result could lack the entries of `key`, or without a key those of an assigned task. */
  async *scan<View, Entry, Result>(
    kind: ViewClass<View>,
    key: string | null,
    read: (view: View) => AsyncIterable<Entry>,
    decode: (entry: Entry) => Result,
  ): AsyncGenerator<Result, void> {
    const views = this.#views(kind)
    const missing = (key === null ? this.#assigned() : [this.#partitionOf(key)]).find((one) => !views.has(one))
    if (key === null && missing !== undefined) throw this.#notRunning(missing)
    let isEmpty = true
    for (const view of views.values()) {
      for await (const entry of read(view)) {
        isEmpty = false
        yield decode(entry)
      }
    }
    if (isEmpty && missing !== undefined) throw this.#notRunning(missing)
  }

  #assigned(): number[] {
    const { target } = this.#started().loop.membership
    if (target === null) throw this.#unavailable('the instance is joining its group. Retry later')
    return [...target.keys()]
      .filter((task) => target.get(task) === 'active')
      .map(partsOf)
      .filter(({ subtopologyId }) => subtopologyId === String(this.#subtopology.id))
      .map(({ partition }) => partition)
  }

  #views<View>(kind: ViewClass<View>): Map<number, View> {
    const { tasks, membership } = this.#started().loop
    const views = new Map<number, View>()
    for (const { held, isFilling } of membership.fencing === null ? tasks.running : []) {
      if (held.subtopology !== this.#subtopology || isFilling) continue
      const view = held.state.view(this.#name)
      assert(view instanceof kind, 'the view has the kind of its store')
      views.set(held.partition, view)
    }
    return views
  }

  #partitionOf(key: string): number {
    const topic = this.#started().admin.cluster.topic(this.#topic)
    if (topic === null) throw this.#unavailable('the instance is joining its group. Retry later')
    return partitionOfKey(bytesOf(key), topic.partitions.length)
  }

  #started(): NonNullable<ReturnType<Current>> {
    const current = this.#current()
    if (current === null) throw this.#unavailable('the instance has not started, or has stopped')
    return current
  }

  #notRunning(partition: number): Error {
    const task = taskIdOf(this.#subtopology.id, partition)
    if (this.#assigned().includes(partition)) return this.#unavailable(`task ${task} is restoring. Retry later`)
    return this.#unavailable(`task ${task} is not running on this instance. Find its owner with queryMetadataForKey()`)
  }

  #unavailable(reason: string): Error {
    return new InvalidStateStoreError(`Cannot query store ${this.#name}: ${reason}`)
  }
}
