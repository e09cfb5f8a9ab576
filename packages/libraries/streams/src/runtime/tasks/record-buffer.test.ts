import { seededRandom } from '@kavka/kernel'

import { binaryOf } from '../../state/binary-string.ts'
import { RecordBuffer } from './record-buffer.ts'

test('returns records of every size in order, with null and empty parts kept apart', () => {
  const random = seededRandom(1)
  const part = (): string | null => {
    const bytesMax = [0, 1, 64, 2_000][random.below(4)]!
    return bytesMax === 0 ? null : binaryOf(Buffer.from(random.bytes(random.below(bytesMax))))
  }
  const records = Array.from({ length: 1_000 }, (_, index) => ({
    key: index === 500 ? 'large' : part(),
    value: index === 500 ? '\u00ff'.repeat(300_000) : part(),
    partitionKey: part() ?? undefined,
    timestamp: 2 ** 50 + index,
    headers: [{ key: String(index), value: null }],
  }))
  const buffer = new RecordBuffer()
  for (const record of records) buffer.add(record)
  expect([buffer.count, buffer.largestKey]).toEqual([records.length, 'large'])
  const found: unknown[] = []
  buffer.drain((slice, index) => {
    found[index] = {
      key: slice.key?.toString('latin1', slice.keyStart, slice.keyEnd) ?? null,
      value: slice.value?.toString('latin1', slice.valueStart, slice.valueEnd) ?? null,
      partitionKey: slice.partitionKey?.toString('latin1', slice.partitionKeyStart, slice.partitionKeyEnd) ?? null,
      timestamp: slice.timestamp,
      headers: slice.headers,
    }
  })
  expect(found).toEqual(records.map((record) => ({ ...record, partitionKey: record.partitionKey ?? record.key })))
  expect(buffer.count).toBe(0)
})
