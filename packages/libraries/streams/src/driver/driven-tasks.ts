import { countsOf, type JoinCounts } from '../operators/operator.ts'
import { changelogTopicOf } from '../operators/store-serdes.ts'
import { bytesOf } from '../state/binary-string.ts'
import { MemoryDisk } from '../state/memory-disk.ts'
import { CellCache } from '../state/cell-cache.ts'
import { TaskState } from '../state/task-state.ts'
import type { OutputRecord, TaskPorts } from '../task/task-ports.ts'
import { Task } from '../task/task.ts'
import type { CompiledTopology, Subtopology } from '../topology/topology.ts'
import type { ProducedRecord, TestDriverOptions } from '../types/test-driver.ts'
import { DrivenGlobalTables } from './driven-global-tables.ts'

interface DrivenTask {
  readonly subtopology: Subtopology
  readonly state: TaskState
  readonly task: Task
}

const CACHE_BYTES = 1 << 20

function producedOf({ topic, key, value, timestamp, headers }: OutputRecord): ProducedRecord {
  return {
    topic,
    key: key === null ? null : bytesOf(key),
    value: value === null ? null : bytesOf(value),
    timestamp,
    headers,
  }
}

/** One task for each subtopology, connected by topics that have one partition and exist only in memory. */
export class DrivenTasks {
  readonly all: readonly DrivenTask[]
  readonly dropped = { late: 0, 'null-key': 0, 'null-value': 0 }
  readonly joins = new Map<string, JoinCounts>()
  readonly globalTables: DrivenGlobalTables
  produced: ProducedRecord[] = []
  readonly #endOffsets = new Map<string, number>()
  /** Produced records become input only between two steps, as if they had passed through a broker. */
  #undelivered: ProducedRecord[] = []

  constructor(topology: CompiledTopology, now: () => number, { deadLetterTopic, lateRecordTopic }: TestDriverOptions) {
    this.globalTables = new DrivenGlobalTables(topology)
    const ports: TaskPorts = {
      prepare: (record) => record,
      send: (record) => this.#undelivered.push(producedOf(record)),
      hasLag: () => false,
      dropped: (reason) => this.dropped[reason]++,
      deadLettered: () => {},
      joinCounts: (join) => countsOf(this.joins, join),
      globalStore: (name) => this.globalTables.store(name),
      checkOutputTopic: () => {},
      now,
    }
    this.all = topology.subtopologies.map((subtopology) => {
      const state = new TaskState(
        `${subtopology.id}_0`,
        subtopology.stores,
        new MemoryDisk(),
        new CellCache(CACHE_BYTES),
      )
      const task = new Task({
        subtopology,
        partition: 0,
        state,
        ports,
        deadLetterTopic,
        lateRecordTopic,
        committed: new Map(),
      })
      return { subtopology, state, task }
    })
  }

  get pending(): Promise<void>[] {
    return this.all.flatMap(({ task }) => task.pending ?? [])
  }

  deliver(record: ProducedRecord): void {
    this.globalTables.deliver(record, () => this.dropped['null-key']++)
    const reader = this.all.find(({ subtopology }) => subtopology.sources.some(({ topic }) => topic === record.topic))
    const offset = this.#endOffsets.get(record.topic) ?? 0
    this.#endOffsets.set(record.topic, offset + 1)
    reader?.task.add(record.topic, [{ ...record, partition: 0, offset, leaderEpoch: 0 }])
  }

  /** Processes until every task is out of input or waits for asynchronous work. */
  run(): void {
    for (let hasWorked = true; hasWorked;) {
      hasWorked = false
      for (const driven of this.all) {
        const processed = driven.task.process(1)
        if (processed + this.#commit(driven) > 0) hasWorked = true
      }
    }
  }

  /** Returns the number of records produced. */
  #commit({ subtopology, state }: DrivenTask): number {
    for (const [store, records] of state.undo.isRecording ? [] : state.takeChangelog()) {
      const topic = changelogTopicOf(subtopology.applicationId, store)
      for (const record of records) this.#undelivered.push(producedOf({ ...record, topic, headers: [] }))
    }
    const records = this.#undelivered
    this.#undelivered = []
    for (const record of records) {
      this.produced.push(record)
      this.deliver(record)
    }
    return records.length
  }
}
