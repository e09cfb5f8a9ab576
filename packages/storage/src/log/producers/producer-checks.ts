/** Validates the epoch and the sequence number of a batch that a leader is about to append. Pure. */
import { ErrorCode } from '@kavka/protocol'
import type { AppendOrigin } from '../../partition-log.ts'
import { findDuplicate, NO_EPOCH, NO_SEQUENCE, sequenceAfter } from './producer-entry.ts'
import type { ProducerBatch, ProducerEntry, RememberedBatch, TransactionMarker } from './producer-entry.ts'

const TRANSACTION_VERSION_EPOCH_BUMP = 2

export type ProducerVerdict =
  | { readonly kind: 'next' }
  | { readonly kind: 'duplicate'; readonly batch: RememberedBatch }
  | { readonly kind: 'refused'; readonly errorCode: number; readonly message: string }

const NEXT: ProducerVerdict = { kind: 'next' }

export class ProducerChecks {
  readonly #partition: string

  constructor(partition: string) {
    this.#partition = partition
  }

  check(
    batch: ProducerBatch,
    marker: TransactionMarker | null,
    entry: ProducerEntry | undefined,
    origin: AppendOrigin,
    transactionVersion: number,
  ): ProducerVerdict {
    if (marker !== null) return this.#checkMarker(batch, marker, entry, transactionVersion)
    if (origin === 'client') {
      const duplicate = entry === undefined ? null : findDuplicate(entry, batch)
      if (duplicate !== null) return { kind: 'duplicate', batch: duplicate }
    }
    const epochRejection = this.#checkDataEpoch(batch, entry)
    if (epochRejection !== null) return epochRejection
    const sequenceRejection = origin === 'client' ? this.#checkSequence(batch, entry, transactionVersion) : null
    if (sequenceRejection !== null) return sequenceRejection
    if (entry !== undefined && entry.transactionStartOffset !== null && !batch.isTransactional) {
      return refused(
        ErrorCode.INVALID_TXN_STATE,
        `Expected transactional write from producer ${batch.producerId} at offset ${batch.firstOffset} in partition ${this.#partition}`,
      )
    }
    return NEXT
  }

  #checkMarker(
    batch: ProducerBatch,
    marker: TransactionMarker,
    entry: ProducerEntry | undefined,
    transactionVersion: number,
  ): ProducerVerdict {
    if (entry === undefined) return NEXT
    const where = `${batch.producerId} at offset ${batch.firstOffset} in ${this.#partition}`
    const isRetry = entry.transactionStartOffset === null && batch.producerEpoch === entry.producerEpoch
    if (
      transactionVersion >= TRANSACTION_VERSION_EPOCH_BUMP &&
      batch.producerEpoch <= entry.producerEpoch &&
      !isRetry
    ) {
      return refused(
        ErrorCode.INVALID_PRODUCER_EPOCH,
        `Epoch of producer ${where} is ${batch.producerEpoch}, which is <= the last seen epoch ${entry.producerEpoch} (TV2)`,
      )
    }
    if (batch.producerEpoch < entry.producerEpoch) {
      return refused(
        ErrorCode.INVALID_PRODUCER_EPOCH,
        `Epoch of producer ${where} is ${batch.producerEpoch}, which is < the last seen epoch ${entry.producerEpoch} (TV${transactionVersion})`,
      )
    }
    if (marker.coordinatorEpoch < entry.coordinatorEpoch) {
      return refused(
        ErrorCode.TRANSACTION_COORDINATOR_FENCED,
        `Invalid coordinator epoch for producerId ${where}: ${marker.coordinatorEpoch} (zombie), ${entry.coordinatorEpoch} (current)`,
      )
    }
    return NEXT
  }

  #checkDataEpoch(batch: ProducerBatch, entry: ProducerEntry | undefined): ProducerVerdict | null {
    if (entry === undefined || batch.producerEpoch >= entry.producerEpoch) return null
    return refused(
      ErrorCode.INVALID_PRODUCER_EPOCH,
      `Epoch of producer ${batch.producerId} at offset ${batch.firstOffset} in ${this.#partition} is ${batch.producerEpoch}, which is smaller than the last seen epoch ${entry.producerEpoch}`,
    )
  }

  #checkSequence(
    batch: ProducerBatch,
    entry: ProducerEntry | undefined,
    transactionVersion: number,
  ): ProducerVerdict | null {
    if (entry === undefined || entry.producerEpoch === NO_EPOCH) {
      // KIP-890: a producer that bumps its epoch per transaction must start at sequence 0. Any other value indicates a
      // lost batch.
      const mustStartAtZero = batch.isTransactional && transactionVersion >= TRANSACTION_VERSION_EPOCH_BUMP
      if (!mustStartAtZero || batch.firstSequence === 0) return null
      return refused(
        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
        `Invalid sequence number for ${this.#describe(batch)}: ${batch.firstSequence} (incoming seq. number), expected 0 of a producer without state`,
      )
    }
    if (batch.producerEpoch !== entry.producerEpoch) {
      if (batch.firstSequence === 0) return null
      return refused(
        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
        `Invalid sequence number for new epoch of ${this.#describe(batch)}: ${batch.producerEpoch} (request epoch), ${batch.firstSequence} (seq. number), ${entry.producerEpoch} (current producer epoch)`,
      )
    }
    const lastSequence = entry.batches.at(-1)?.lastSequence ?? NO_SEQUENCE
    if (batch.firstSequence === sequenceAfter(lastSequence, 1)) return null
    return refused(
      ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
      `Out of order sequence number for ${this.#describe(batch)}: ${batch.firstSequence} (incoming seq. number), ${lastSequence} (current end sequence number)`,
    )
  }

  #describe({ producerId, firstOffset }: ProducerBatch): string {
    return `producer ${producerId} at offset ${firstOffset} in partition ${this.#partition}`
  }
}

function refused(errorCode: number, message: string): ProducerVerdict {
  return { kind: 'refused', errorCode, message }
}
