/**
 * A running instance sees only the keys of its own tasks, and only after it has processed earlier ones. Before it
 * joins, it therefore compares the next records of all partitions.
 */
import type { TopicPartition } from '@kavka/protocol'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'

/** An offline partition must not block the start. */
const LIMIT_MS = 5_000
const CONCURRENCY = 8
/** Shared by all partitions, so that the check can remember every sampled key. */
const SAMPLES = 16_384

export async function surveyKeys(environment: Environment, ending: AbortSignal): Promise<void> {
  const { partitioners, scheduler } = environment
  if (partitioners.topics.length === 0) return
  const expiry = new AbortController()
  const timer = scheduler.after(LIMIT_MS, () => expiry.abort())
  try {
    await survey(environment, new Lookups(environment, AbortSignal.any([ending, expiry.signal])))
  } catch (error) {
    if (!expiry.signal.aborted || error !== expiry.signal.reason) throw error
  } finally {
    timer.cancel()
    expiry.abort()
  }
}

async function survey({ partitioners, settings }: Environment, lookups: Lookups): Promise<void> {
  const partitions = await lookups.partitions(partitioners.topics)
  if (partitions.every(({ partition }) => partition === 0)) return
  const [committed, ends] = await Promise.all([lookups.lastCommitted(partitions), lookups.ends(partitions)])
  const offsetOf = (one: TopicPartition): number | undefined =>
    committed.find(({ topic, partition }) => topic === one.topic && partition === one.partition)?.offset
  const pending = partitions.entries()
  const read = async (): Promise<void> => {
    for (const [index, partition] of pending) {
      const end = ends[index]!
      const offset =
        offsetOf(partition) ?? (settings.autoOffsetReset === 'latest' ? end : await lookups.start(partition))
      if (offset >= end) continue
      const { records } = await lookups.page(partition, offset)
      partitioners.sample(partition, records, Math.ceil(SAMPLES / partitions.length))
    }
  }
  await Promise.all(Array.from({ length: CONCURRENCY }, read))
}
