/**
 * The latest progress of one group on each partition. The numbers are overwritten in place, because a dozen long-lived
 * objects per committed offset would keep the garbage collector of a large coordinator busy.
 */
import type { TopicPartition } from '@kavka/protocol'
import type { Progress } from './partition-progress.ts'

/** The numbers per partition. NaN stands for null. */
const WIDTH = 21

export class ProgressTable {
  /** The row of each partition, by topic and partition index. */
  #rows = new Map<string, number[]>()
  #numbers = new Float64Array(0)
  /** By row. */
  readonly #throttles = new Map<number, Progress['throttle']>()

  get size(): number {
    return this.#numbers.length / WIDTH
  }

  get topicCount(): number {
    return this.#rows.size
  }

  get({ topic, partition }: TopicPartition): Progress | undefined {
    const row = this.#rows.get(topic)?.[partition]
    return row === undefined ? undefined : read(this.#numbers, row * WIDTH, this.#throttles.get(row) ?? null)
  }

  replace(partitions: readonly (TopicPartition & { readonly progress: Progress })[]): void {
    const hasSameRows =
      partitions.length === this.size &&
      partitions.every(({ topic, partition }, row) => this.#rows.get(topic)?.[partition] === row)
    if (!hasSameRows) this.#assignRows(partitions)
    if (this.#throttles.size > 0) this.#throttles.clear()
    partitions.forEach(({ progress }, row) => {
      write(this.#numbers, row * WIDTH, progress)
      if (progress.throttle !== null) this.#throttles.set(row, progress.throttle)
    })
  }

  #assignRows(partitions: readonly TopicPartition[]): void {
    this.#numbers = new Float64Array(partitions.length * WIDTH)
    this.#rows = new Map()
    partitions.forEach(({ topic, partition }, row) => {
      this.#rows.getOrInsert(topic, [])[partition] = row
    })
  }
}

function orNull(value: number): number | null {
  return Number.isNaN(value) ? null : value
}

function write(numbers: Float64Array, at: number, progress: Progress): void {
  numbers[at] = progress.observedMs
  numbers[at + 1] = progress.offset
  numbers[at + 2] = Number(progress.isCommitted)
  numbers[at + 3] = progress.completed
  numbers[at + 4] = progress.advancedMs
  numbers[at + 5] = progress.moves
  numbers[at + 6] = progress.runningSinceMs ?? NaN
  numbers[at + 7] = progress.excusedMs
  numbers[at + 8] = progress.waitingSinceMs ?? NaN
  numbers[at + 9] = progress.stalledMs
  numbers[at + 10] = Number(progress.mayBePaused)
  numbers[at + 11] = progress.lateMs
  numbers[at + 12] = progress.endOffset
  numbers[at + 13] = progress.grewMs
  numbers[at + 14] = progress.rhythm.leastMs
  numbers[at + 15] = progress.rhythm.mostMs
  numbers[at + 16] = progress.rhythm.samples
  numbers[at + 17] = progress.backlog.target?.endOffset ?? NaN
  numbers[at + 18] = progress.backlog.target?.sinceMs ?? NaN
  numbers[at + 19] = progress.backlog.previousWaitMs
  numbers[at + 20] = progress.backlog.writtenAfterMs
}

function read(numbers: Float64Array, at: number, throttle: Progress['throttle']): Progress {
  return {
    observedMs: numbers[at]!,
    offset: numbers[at + 1]!,
    isCommitted: numbers[at + 2] === 1,
    completed: numbers[at + 3]!,
    advancedMs: numbers[at + 4]!,
    moves: numbers[at + 5]!,
    runningSinceMs: orNull(numbers[at + 6]!),
    excusedMs: numbers[at + 7]!,
    waitingSinceMs: orNull(numbers[at + 8]!),
    stalledMs: numbers[at + 9]!,
    mayBePaused: numbers[at + 10] === 1,
    lateMs: numbers[at + 11]!,
    endOffset: numbers[at + 12]!,
    grewMs: numbers[at + 13]!,
    rhythm: { leastMs: numbers[at + 14]!, mostMs: numbers[at + 15]!, samples: numbers[at + 16]! },
    backlog: {
      target: Number.isNaN(numbers[at + 17]) ? null : { endOffset: numbers[at + 17]!, sinceMs: numbers[at + 18]! },
      previousWaitMs: numbers[at + 19]!,
      writtenAfterMs: numbers[at + 20]!,
    },
    throttle,
  }
}
