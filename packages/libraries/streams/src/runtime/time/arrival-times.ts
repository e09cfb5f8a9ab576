/** Computes the times up to which the records of table joins have been written. */
import { topicPartitionName } from '@kavka/protocol'
import { InputWatermark } from '../../time/input-watermark.ts'
import type { TimePlan } from '../../time/time-plan.ts'
import { type GroupSnapshot, lowestOf } from './group-snapshot.ts'
import type { WriteOutages } from './write-outages.ts'

export class ArrivalTimes {
  readonly #plan: TimePlan
  readonly #delayMs: number
  /** By topic and partition: the time before which its task has processed all records. */
  readonly #processed = new Map<string, InputWatermark[]>()

  constructor(plan: TimePlan, delayMs: number) {
    this.#plan = plan
    this.#delayMs = delayMs
  }

  /** Returns a time for each partition. No record after the snapshot's end offsets is expected to be older. */
  update({ wallMs, topics }: GroupSnapshot, outages: WriteOutages): Map<string, number[]> {
    const arrived = new Map<string, number[]>()
    const processed = new Map<string, number>()
    for (const topic of this.#plan.joinedTopics) {
      const inputs = this.#plan.upstream.get(topic)?.keys()
      const upstreamTime = inputs && lowestOf(Array.from(inputs, (input) => processed.get(input)!))
      const times: number[] = []
      const watermarks = this.#processed.get(topic) ?? []
      for (const [partition, { end, offset, partitionTime, sortedTime }] of topics.get(topic)!.entries()) {
        const watermark = (watermarks[partition] ??= new InputWatermark(-1))
        const writtenMs = Math.min(wallMs, outages.limitOf(topicPartitionName({ topic, partition })))
        const time = upstreamTime ?? writtenMs - this.#delayMs
        times.push(time)
        watermark.add({ offset: end, time })
        watermark.passOffset(offset)
        watermark.raise(inputs ? sortedTime : partitionTime)
      }
      this.#processed.set(topic, watermarks)
      arrived.set(topic, times)
      processed.set(topic, lowestOf(watermarks.map(({ target }) => target)))
    }
    return arrived
  }
}
