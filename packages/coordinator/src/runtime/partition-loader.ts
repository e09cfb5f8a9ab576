import { TimeSlicer } from '@kavka/kernel'
import type { Scheduler, Signal } from '@kavka/kernel'
import type { Offset } from '@kavka/protocol'
import type { PartitionView, ReplicaManager } from '@kavka/replication'
import type { LogReadOutcome } from '@kavka/storage'
import type { CoordinatorCore } from './coordinator-core.ts'
import { LogReplay } from './log-replay.ts'

/** Scanning this much takes one or two milliseconds. The event loop runs between chunks. */
const PIECE_BYTES_MAX = 256 * 1024

export type LoadOutcome =
  | { readonly kind: 'loaded'; readonly recordCount: number }
  /** Leadership ended or restarted during the load, so the result must be discarded. */
  | { readonly kind: 'abandoned' }
  | { readonly kind: 'failed'; readonly reason: string }

export interface LoadRequest {
  readonly view: PartitionView
  readonly core: CoordinatorCore
  /** Bytes buffered before replay. Within a buffer, only the last record of each key is replayed. */
  bufferBytesMax(): number
  readonly replicas: Pick<ReplicaManager, 'watch'>
  /** Notified when `isCurrent` may have changed. */
  readonly changes: Signal
  /** Checked after every wait. */
  isCurrent(): boolean
}

/**
 * Replays a partition's log into a core, up to the log end offset at the time of the election. Nothing is appended in
 * the meantime, because only a loaded coordinator writes.
 *
 * If records above the high watermark were served, another failover could still lose them. The load therefore finishes
 * only when the high watermark has reached the log end offset.
 */
export async function loadPartition(request: LoadRequest, scheduler: Scheduler): Promise<LoadOutcome> {
  const { view, core } = request
  const { log } = view
  const end = log.logEndOffset
  const replay = new LogReplay(core)
  const bytesMax = Math.min(request.bufferBytesMax(), PIECE_BYTES_MAX)
  const readFrom = (startOffset: Offset): LogReadOutcome | Promise<LogReadOutcome> | null =>
    startOffset < end ? log.read({ startOffset, endOffsetMax: end, bytesMax, minimum: 'at-least-one-batch' }) : null
  const slicer = new TimeSlicer(scheduler)
  let position = log.logStartOffset
  let recordCount = 0
  for (let reading = readFrom(position); reading !== null;) {
    const read = await reading
    await slicer.yieldIfExpired()
    if (!request.isCurrent()) return { kind: 'abandoned' }
    if (read.kind !== 'read') return { kind: 'failed', reason: read.kind === 'failed' ? read.message : read.kind }
    if (read.nextOffset <= position) return { kind: 'failed', reason: `nothing to read at offset ${position}` }
    // Read ahead while this chunk is processed.
    reading = readFrom(read.nextOffset)
    const added = replay.add(read.records.length === 1 ? read.records[0]! : Buffer.concat(read.records), position)
    if (added.kind === 'failed') return added
    recordCount += added.recordCount
    position = read.nextOffset
    let isReplaying = replay.sizeBytes >= request.bufferBytesMax() || reading === null
    do {
      await slicer.next()
      if (!request.isCurrent()) return { kind: 'abandoned' }
      isReplaying &&= replay.continue()
    } while (isReplaying)
  }
  while (view.highWatermark < end) {
    await nextChange(request)
    if (!request.isCurrent()) return { kind: 'abandoned' }
  }
  // Activation visits every group, and one acknowledgment can complete the loads of many partitions.
  await slicer.yieldIfExpired()
  return request.isCurrent() ? { kind: 'loaded', recordCount } : { kind: 'abandoned' }
}

/** Resolves when the high watermark may have advanced or the load may have been abandoned. */
async function nextChange({ view, replicas, changes }: LoadRequest): Promise<void> {
  const unwatch = replicas.watch(view.topicPartition, { partitionChanged: () => changes.notify() })
  await changes.next()
  unwatch()
}
