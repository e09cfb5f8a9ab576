import { expect, test } from '@jest/globals'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { writersSince } from './source-writers.ts'

const BEFORE = { partitions: [{ topic: 'orders', partition: 0 }], endOffsets: [5], producers: [[]] }

/** A source whose only partition returns these fields to each request. Nothing is retried. */
function sourceWith(fields: object): KafkaClient {
  const response = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, ...fields }] }] }
  return {
    scheduler: { monotonicMs: () => 0 },
    config: { defaultApiTimeoutMs: 0, retryBackoffMs: 1, retryBackoffMaxMs: 1 },
    cluster: { trustedLeader: () => 1, partition: () => ({ leaderId: 1 }) },
    connectTo: async () => ({ request: async () => response }),
  } as unknown as KafkaClient
}

test('an active producer is reported with the next step', async () => {
  const source = sourceWith({ offset: 6, activeProducers: [{ producerId: 7 }] })
  expect((await writersSince(source, BEFORE)).join()).toContain('Active producer IDs: 7. Stop the applications')
})

test('OFFSET_NOT_AVAILABLE points to the ISR in the source', async () => {
  const source = sourceWith({ errorCode: ErrorCode.OFFSET_NOT_AVAILABLE })
  await expect(writersSince(source, BEFORE)).rejects.toThrow(/orders-0.*OFFSET_NOT_AVAILABLE.*ISR in the source/)
})
