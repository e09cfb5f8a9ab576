import type { Origin } from '../operators/task-services.ts'
import type { UndoLog } from '../state/undo-log.ts'
import type { PendingWork } from './pending-work.ts'
import type { OutputRecord, TaskPorts } from './task-ports.ts'

type Cause = Pick<Origin, 'record' | 'result'>

interface HeldOutput extends Cause {
  readonly output: OutputRecord
  /** Set for a dead-letter record. */
  readonly error: Error | undefined
}

export interface Savepoint {
  readonly writes: number
  readonly outputs: number
}

/**
 * The store writes, outputs and asynchronous calls that a failure can still undo. Without an asynchronous map, these
 * are the effects of one record. With one, they are the effects of all records since the maps were last empty.
 */
export class TentativeEffects {
  readonly #undo: UndoLog
  readonly #work: PendingWork
  readonly #ports: TaskPorts
  /** The records that wrote to a store before an asynchronous map. Later records may have read those writes. */
  readonly #writers = new Set<Cause['record']>()
  #outputs: HeldOutput[] = []

  constructor(undo: UndoLog, work: PendingWork, ports: TaskPorts) {
    this.#undo = undo
    this.#work = work
    this.#ports = ports
  }

  begin(): Savepoint {
    this.#undo.isRecording = true
    return { writes: this.#undo.position, outputs: this.#outputs.length }
  }

  /** Throws if the producer would reject the record. */
  send(sent: OutputRecord, { record, result }: Cause, error?: Error): void {
    const held = { output: this.#ports.prepare(sent), record, result, error }
    if (this.#undo.isRecording) this.#outputs.push(held)
    else this.#release(held)
  }

  hasSent(topic: string, { record, result }: Cause): boolean {
    return this.#outputs.some((held) => held.record === record && held.result === result && held.output.topic === topic)
  }

  keep({ writes }: Savepoint, { record }: Cause): void {
    if (this.#work.hasCalls && this.#undo.position > writes) this.#writers.add(record)
  }

  /** Whether the record has writes that only `rollBackAll` can undo. */
  hasEarlierWrites(record: Cause['record']): boolean {
    return this.#writers.has(record)
  }

  /** Also removes the outputs and calls that the same cause made before the savepoint. */
  rollBack({ writes, outputs }: Savepoint, { record, result }: Cause): void {
    const isOwn = (other: Cause): boolean => (result === null ? other.record === record : other.result === result)
    this.#undo.rollBackTo(writes)
    this.#outputs = this.#outputs.filter((held, index) => index < outputs && !isOwn(held))
    this.#work.cancel(isOwn)
  }

  rollBackAll(): void {
    this.#undo.rollBackTo(0)
    this.#outputs = []
    this.#work.cancel(() => true)
  }

  /** Makes the effects final, unless a pending call can still fail. */
  settle(): void {
    if (this.#work.hasCalls) return
    this.#undo.clear()
    if (this.#writers.size > 0) this.#writers.clear()
    for (const held of this.#outputs) this.#release(held)
    // Unlike a new length, this keeps the array's capacity for the next record.
    while (this.#outputs.length > 0) this.#outputs.pop()
  }

  #release({ output, error }: HeldOutput): void {
    this.#ports.send(output)
    if (error !== undefined) this.#ports.deadLettered(error)
  }
}
