/** Reads a `__transaction_state` partition written by Apache Kafka 4.3.1 and re-encodes it byte for byte. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { batchesIn, recordsOf } from '@kavka/protocol'
import type { LogRecord } from '@kavka/protocol'
import { replayBatches } from '../runtime/testing/replay-batches.ts'
import { TransactionPartitionCore } from './core/transaction-partition-core.ts'
import { decodeTransaction, decodeTransactionKey, transactionRecord } from './core/transaction-records.ts'

const log = readFileSync(join(__dirname, 'testdata/kafka-4.3.1/transaction-state.log'))

function records(): LogRecord[] {
  return [...batchesIn(log)].flatMap(({ at }) => {
    const read = recordsOf(log, at)
    if (!read.ok) throw new Error(read.error.message)
    return read.value
  })
}

test('every record is re-encoded to the same bytes', () => {
  const all = records()
  expect(all).toHaveLength(29)
  for (const { key, value } of all) {
    const stored = decodeTransaction(decodeTransactionKey(key!)!, value!)
    expect(transactionRecord(stored, 2)).toEqual({ key, value })
  }
})

test('a coordinator loads the logged state', () => {
  const endings: unknown[] = []
  const options = { idExpirationMs: 604_800_000, transactionVersion: () => 2, isCurrent: () => true }
  const core = new TransactionPartitionCore(options, { markersNeeded: (ending) => endings.push(ending) })
  expect(replayBatches(core, log, 0)).toMatchObject({ kind: 'replayed' })
  core.loaded({ wallMs: 1_795_256_400_000, monotonicMs: 0 })
  expect(core.unreadableRecords).toBe(0)
  expect(
    Array.from(core.transactions(), ({ transactionalId, state, producerEpoch }) => [
      transactionalId,
      state,
      producerEpoch,
    ]),
  ).toMatchSnapshot()
  expect(endings).toEqual([])
})

test('a coordinator whose clock is unconfirmed expires nothing on loading', () => {
  const firstDeadlineMs = (expiryTimeMs: number): number | null => {
    const options = { idExpirationMs: 604_800_000, transactionVersion: () => 2, isCurrent: () => true }
    const core = new TransactionPartitionCore(options, { markersNeeded: () => {} })
    replayBatches(core, log, 0)
    core.loaded({ wallMs: 2e12, expiryTimeMs, monotonicMs: 0 })
    return core.nextDeadlineMs()
  }
  expect(firstDeadlineMs(2e12)).toBe(0)
  expect(firstDeadlineMs(-Infinity)).toBeGreaterThan(0)
})
