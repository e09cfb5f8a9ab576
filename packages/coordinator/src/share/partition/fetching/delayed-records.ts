/** Delayed delivery, controlled by a record header or by the topic's `kavka.delivery.delay.ms`. */
import { resourceKey } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { ConfigResourceType, recordsOf } from '@kavka/protocol'
import type { LogRecord } from '@kavka/protocol'
import type { LogRange } from '../core/log-ranges.ts'
import type { FetchedBatch } from './fetched-batches.ts'

const DELIVER_AT = 'kavka.deliver.at'
/** Due times are rounded up to this granularity. */
const STEP_MS = 100

/** Returns null if delayed delivery is disabled. Record headers are then not inspected. */
export function deliveryDelayMs(topic: string, image: MetadataImage): number | null {
  const set = Number(
    image.configs.get(resourceKey(ConfigResourceType.TOPIC, topic))?.get('kavka.delivery.delay.ms') ?? -1,
  )
  return set >= 0 ? set : null
}

/** Splits the batch into ranges with the same due time. */
export function rangesByTime(
  batch: FetchedBatch,
  delayMs: number,
  clock: { readonly wallMs: number; readonly monotonicMs: number },
): readonly LogRange[] {
  const read = batch.delivery === 'now' ? recordsOf(batch.buffer, batch.at) : null
  if (read?.ok !== true) return [batch]
  const ranges: { firstOffset: number; lastOffset: number; delivery: LogRange['delivery']; dueMs?: number }[] = []
  for (const record of read.value) {
    const waitMs = Math.ceil(dueWallMs(record, delayMs) / STEP_MS) * STEP_MS - clock.wallMs
    const dueMs = waitMs > 0 ? Math.ceil((clock.monotonicMs + waitMs) / STEP_MS) * STEP_MS : undefined
    const last = ranges.at(-1)
    if (last !== undefined && last.dueMs === dueMs && last.lastOffset === record.offset - 1)
      last.lastOffset = record.offset
    else
      ranges.push({
        firstOffset: record.offset,
        lastOffset: record.offset,
        ...(dueMs === undefined ? { delivery: 'now' } : { delivery: 'later', dueMs }),
      })
  }
  // Compaction may have removed the last records. Skip their offsets, or the next read would return this batch again.
  const next = (ranges.at(-1)?.lastOffset ?? batch.firstOffset - 1) + 1
  if (next <= batch.lastOffset) ranges.push({ firstOffset: next, lastOffset: batch.lastOffset, delivery: 'never' })
  return ranges
}

/** The header overrides the topic's delay. A header that is not a valid time is ignored. */
export function dueWallMs({ timestamp, headers }: Pick<LogRecord, 'timestamp' | 'headers'>, delayMs: number): number {
  const text =
    headers
      .findLast(({ key }) => key === DELIVER_AT)
      ?.value?.toString()
      .trim() ?? ''
  const atMs = /^\d+$/.test(text) ? Number(text) : Date.parse(text)
  return Number.isNaN(atMs) ? timestamp + delayMs : atMs
}
