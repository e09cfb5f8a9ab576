import { globalQueries, GlobalTableSerdes } from '../operators/global-table.ts'
import { KeyValueStore } from '../state/key-value-store.ts'
import { MemoryDisk } from '../state/memory-disk.ts'
import { CellCache } from '../state/cell-cache.ts'
import { TaskState } from '../state/task-state.ts'
import type { CompiledTopology } from '../topology/topology.ts'
import { StreamsError } from '../types/errors.ts'
import type { KeyValueStore as UserStore } from '../types/processor.ts'
import type { ProducedRecord } from '../types/test-driver.ts'

/** The global tables of the test driver. A record is visible to joins as soon as it is delivered. */
export class DrivenGlobalTables {
  readonly #topology: CompiledTopology
  readonly #state: TaskState

  constructor(topology: CompiledTopology) {
    this.#topology = topology
    const specs = topology.globalTables.map(({ spec }) => spec)
    this.#state = new TaskState('global', specs, new MemoryDisk(), new CellCache(0))
  }

  store(name: string): KeyValueStore {
    return this.#state.store(name, KeyValueStore)
  }

  deliver(record: ProducedRecord, onNullKey: () => void): void {
    for (const table of this.#topology.globalTables) {
      if (table.topic !== record.topic) continue
      const key = new GlobalTableSerdes(this.#topology.applicationId, table).storedKey(record.key)
      if (key === null) onNullKey()
      else this.#state.restore(table.spec.name, [{ ...record, key }])
    }
  }

  userStore<K, V>(name: string): UserStore<K, V> | undefined {
    const table = this.#topology.globalTables.find(({ spec }) => spec.name === name)
    if (table === undefined) return undefined
    const reject = (): never => {
      throw new StreamsError(`Store ${name} is a read-only global table; pipe the record to topic ${table.topic}`)
    }
    const serdes = new GlobalTableSerdes(this.#topology.applicationId, table)
    return { ...globalQueries<K, V>(serdes, () => this.store(name)), put: reject, delete: reject }
  }
}
