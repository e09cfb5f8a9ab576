/** Splits a partition of a fetch response into whole batches. */
import {
  batchBaseOffset,
  batchesIn,
  batchFault,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLeaderEpoch,
  batchProducerEpoch,
  batchProducerId,
  readControlRecord,
  recordsOf,
} from '@kavka/protocol'
import type { BatchStep, ControlRecord, FetchResponsePartitionData, TopicPartition } from '@kavka/protocol'
import { ClientError } from '../errors.ts'

export interface FetchedBatch {
  /** The batch as it is stored. It can start before the fetch offset. */
  readonly bytes: Buffer
  readonly lastOffset: number
  /** Both epochs are -1 in the message formats before version 2. */
  readonly leaderEpoch: number
  readonly producerEpoch: number
  /** The record of a control batch, such as a commit marker. Null for other batches, or if compaction removed it. */
  readonly marker: ControlRecord | null
  /** Whether the batch holds records of an aborted transaction. Only a `read_committed` fetch reveals this. */
  readonly isAborted: boolean
}

export interface FetchedBatches {
  readonly batches: readonly FetchedBatch[]
  readonly nextOffset: number
}

export type PartitionResponse = Pick<FetchResponsePartitionData, 'records' | 'abortedTransactions'>

export function fetchedBatches(
  partition: TopicPartition,
  response: PartitionResponse,
  fetchOffset: number,
): FetchedBatches {
  const buffer = response.records ?? Buffer.alloc(0)
  const aborted = new AbortedTransactions(response.abortedTransactions ?? [])
  const batches: FetchedBatch[] = []
  let nextOffset = fetchOffset
  for (const step of batchesIn(buffer)) {
    if (!isWhole(partition, buffer, step, nextOffset)) break
    const { at, sizeBytes } = step
    const isLegacy = step.magic < 2
    const isControl = !isLegacy && batchIsControl(buffer, at)
    // In the older formats, the first field is the last offset.
    const lastOffset = isLegacy ? batchBaseOffset(buffer, at) : batchLastOffset(buffer, at)
    batches.push({
      bytes: buffer.subarray(at, at + sizeBytes),
      lastOffset,
      leaderEpoch: isLegacy ? -1 : batchLeaderEpoch(buffer, at),
      producerEpoch: isLegacy ? -1 : batchProducerEpoch(buffer, at),
      marker: isControl ? markerOf(buffer, at) : null,
      isAborted: !isLegacy && aborted.hides(buffer, at) && !isControl,
    })
    nextOffset = Math.max(nextOffset, lastOffset + 1)
  }
  return { batches, nextOffset }
}

/** Returns false for the partial batch that can end a response. Throws if the batch is corrupt. */
function isWhole(
  partition: TopicPartition,
  buffer: Buffer,
  step: BatchStep,
  offset: number,
): step is BatchStep & { readonly kind: 'complete' } {
  if (step.kind === 'truncated') return false
  const fault = step.kind === 'corrupt' ? step.fault : step.magic < 2 ? null : batchFault(buffer, step.at)
  if (fault !== null) throw corruptRecordError(partition, offset, fault.message)
  return true
}

/** Null if compaction has emptied the control batch. */
function markerOf(buffer: Buffer, at: number): ControlRecord | null {
  const read = recordsOf(buffer, at)
  return read.ok && read.value[0] !== undefined ? readControlRecord(read.value[0]) : null
}

export function corruptRecordError({ topic, partition }: TopicPartition, offset: number, reason: string): ClientError {
  return new ClientError(`Record for partition ${topic}-${partition} at offset ${offset} is invalid, cause: ${reason}`)
}

/** Tracks aborted transactions while batches are processed in offset order. */
export class AbortedTransactions {
  readonly #coming: { readonly producerId: number; readonly firstOffset: number }[]
  readonly #open = new Set<number>()

  constructor(aborted: readonly { readonly producerId: number; readonly firstOffset: number }[]) {
    this.#coming = [...aborted].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** Control batches are always hidden. An abort marker ends its producer's aborted transaction. */
  hides(buffer: Buffer, at: number): boolean {
    const lastOffset = batchLastOffset(buffer, at)
    while (this.#coming[0] !== undefined && this.#coming[0].firstOffset <= lastOffset)
      this.#open.add(this.#coming.shift()!.producerId)
    const producerId = batchProducerId(buffer, at)
    if (!batchIsControl(buffer, at)) return batchIsTransactional(buffer, at) && this.#open.has(producerId)
    const marker = markerOf(buffer, at)
    if (marker?.kind === 'end-transaction' && marker.outcome === 'abort') this.#open.delete(producerId)
    return true
  }
}
