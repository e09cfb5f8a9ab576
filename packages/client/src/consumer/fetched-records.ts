/** Decodes the records of a fetch response, skipping control batches and aborted transactions. */
import {
  batchesIn,
  batchFault,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchProducerId,
  batchTimestampType,
  readControlRecord,
  recordsOf,
} from '@kavka/protocol'
import type { FetchResponsePartitionData, TopicPartition } from '@kavka/protocol'
import { ClientError } from '../errors.ts'
import type { ConsumerRecord } from './consumer-record.ts'

export interface FetchedRecords {
  readonly records: readonly ConsumerRecord[]
  /** The next fetch offset, after all processed batches. */
  readonly nextOffset: number
}

type PartitionResponse = Pick<FetchResponsePartitionData, 'records' | 'abortedTransactions'>

export function readFetched(
  partition: TopicPartition,
  response: PartitionResponse,
  fetchOffset: number,
): FetchedRecords {
  const buffer = response.records ?? Buffer.alloc(0)
  const aborted = new AbortedTransactions(response.abortedTransactions ?? [])
  const records: ConsumerRecord[] = []
  let nextOffset = fetchOffset
  for (const step of batchesIn(buffer)) {
    if (step.kind === 'corrupt') throw corruptRecordError(partition, nextOffset, step.fault.message)
    if (step.kind === 'truncated') break
    const { at, magic } = step
    const fault = magic < 2 ? null : batchFault(buffer, at)
    if (fault !== null) throw corruptRecordError(partition, nextOffset, fault.message)
    const isSeen = magic < 2 || !aborted.hides(buffer, at)
    if (isSeen) for (const record of visibleRecords(partition, buffer, at, nextOffset)) records.push(record)
    nextOffset = Math.max(
      nextOffset,
      magic < 2 ? (records.at(-1)?.offset ?? nextOffset - 1) + 1 : batchLastOffset(buffer, at) + 1,
    )
  }
  return { records, nextOffset }
}

function* visibleRecords(
  partition: TopicPartition,
  buffer: Buffer,
  at: number,
  fromOffset: number,
): Generator<ConsumerRecord> {
  const read = recordsOf(buffer, at)
  if (!read.ok) throw corruptRecordError(partition, fromOffset, read.error.message)
  const leaderEpoch = batchMagic(buffer, at) < 2 ? -1 : batchLeaderEpoch(buffer, at)
  const timestampType = batchTimestampType(buffer, at)
  for (const record of read.value) {
    // The first batch can start before the fetch offset.
    if (record.offset < fromOffset) continue
    const { offset, timestamp, key, value, headers } = record
    yield {
      topic: partition.topic,
      partition: partition.partition,
      offset,
      timestamp,
      timestampType,
      leaderEpoch,
      key,
      value,
      headers,
    }
  }
}

function corruptRecordError({ topic, partition }: TopicPartition, offset: number, reason: string): ClientError {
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
    const read = recordsOf(buffer, at)
    const marker = read.ok && read.value[0] !== undefined ? readControlRecord(read.value[0]) : null
    if (marker?.kind === 'end-transaction' && marker.outcome === 'abort') this.#open.delete(producerId)
    return true
  }
}
