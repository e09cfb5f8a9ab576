import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { DiskLog } from '../log/disk-log.ts'
import type { LogDirectory } from '../log-directory.ts'

/** The state of a log directory as reported to operators and the controller. */
export interface LogDirectoryStatus {
  readonly path: string
  readonly directoryId: Uuid
  readonly state: 'online' | 'offline'
  /** True while the directory accepts no records for lack of space. */
  readonly isFull: boolean
  /** True while it also rejects offset commits and transaction markers. Implies `isFull`. */
  readonly isExhausted: boolean
  /** Compacted logs that cannot be cleaned, and keep growing. */
  readonly uncleanable: readonly UncleanableLog[]
}

export interface UncleanableLog {
  readonly topicPartition: TopicPartition
  readonly sizeBytes: number
  /** The reason why the log cannot be compacted. */
  readonly problem: string
}

/** Every heartbeat reads the status, so `uncleanable` is computed lazily. */
export class StoreStatus implements LogDirectoryStatus {
  readonly path: string
  readonly directoryId: Uuid
  readonly state: 'online' | 'offline'
  readonly isFull: boolean
  readonly isExhausted: boolean
  readonly #logs: Iterable<DiskLog>

  constructor({ path, directoryId, state, space }: LogDirectory, logs: Iterable<DiskLog>) {
    this.path = path
    this.directoryId = directoryId
    this.state = state
    this.isFull = state === 'online' && space.state !== 'available'
    this.isExhausted = this.isFull && space.state === 'exhausted'
    this.#logs = logs
  }

  get uncleanable(): readonly UncleanableLog[] {
    return uncleanableOf(this.#logs)
  }
}

function uncleanableOf(logs: Iterable<DiskLog>): readonly UncleanableLog[] {
  return [...logs].flatMap(({ topicPartition, sizeBytes, cleaner }) => {
    const problem = cleaner.isCompacted ? cleaner.problem : null
    return problem === null ? [] : [{ topicPartition, sizeBytes, problem }]
  })
}
