import * as fc from 'fast-check'
import { buildBatch } from '@kavka/protocol'
import { RecordBatch, totalBytes } from './record-batch.ts'

const bytes = fc.option(fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array)))
const record = fc.record({
  key: bytes,
  value: bytes,
  timestamp: fc.integer({ min: -1, max: 2 ** 45 }),
  headers: fc.array(fc.record({ key: fc.string({ unit: 'binary' }), value: bytes }), { maxLength: 2 }),
})
const calls = fc.array(fc.array(record, { minLength: 1, maxLength: 5 }), { minLength: 1, maxLength: 6 })
const POSITION = 7
const OPTIONS = { acks: -1, timeoutMs: 1, compression: 'none' } as const

test('the parts of a split batch have its records, and each call learns the offsets of its own', async () => {
  await fc.assert(
    fc.property(calls, fc.nat(4), (recordsOfCalls, splits) => {
      const whole = new RecordBatch({ createdMs: 0, position: POSITION, options: OPTIONS, expectedBytes: 0 })
      const callAt: number[] = []
      for (const [call, records] of recordsOfCalls.entries()) {
        whole.add(records, totalBytes(records), {
          written: ({ count }, offset) => {
            for (let index = 0; index < count; index++) callAt[offset + index] = call
          },
          failed: (_span, error) => expect(error).toBeNull(),
        })
      }
      let parts = [whole]
      for (let round = 0; round < splits; round++) parts = parts.flatMap((one) => (one.count > 1 ? one.halves() : one))
      const all = recordsOfCalls.flat()
      for (const part of parts) {
        const baseOffset = part.position - POSITION
        expect(baseOffset).toBe(callAt.length)
        expect(part.build({}).equals(buildBatch(all.slice(baseOffset, baseOffset + part.count)))).toBe(true)
        part.succeed({ baseOffset, logAppendTimeMs: -1, logStartOffset: 0 })
      }
      expect(callAt).toEqual(recordsOfCalls.flatMap((records, call) => records.map(() => call)))
    }),
    { numRuns: 50 },
  )
})
