import { hash } from 'node:crypto'
import { buildBatch } from '@kavka/protocol'
import type { CompressionCodec } from '@kavka/protocol'

const RECORDS = 300
const RECORD_BYTES = 200

/** Returns a batch of JSON events. Their IDs differ, so that they compress about as well as real events. */
export function jsonBatch(compression: CompressionCodec): Buffer {
  const records = Array.from({ length: RECORDS }, (_, index) => {
    const hex = hash('sha256', String(index))
    const event = {
      id: hex.slice(0, 16),
      type: 'order.created',
      customer: hex.slice(16, 24),
      product: hex.slice(24, 32),
      amount: Number.parseInt(hex.slice(32, 36), 16),
      currency: 'EUR',
      status: 'pending',
      channel: 'web',
      warehouse: 'eu-central',
    }
    return { timestamp: Date.now(), key: null, value: Buffer.from(JSON.stringify(event).padEnd(RECORD_BYTES)) }
  })
  return buildBatch(records, { compression })
}
