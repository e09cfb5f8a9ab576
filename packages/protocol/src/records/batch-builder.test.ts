import * as fc from 'fast-check'
import { BatchBuilder } from './batch-builder.ts'
import { buildBatch } from './build-batch.ts'

const bytes = fc.option(fc.uint8Array({ maxLength: 300, size: 'max' }).map((array) => Buffer.from(array)))
const record = fc.record({
  key: bytes,
  value: bytes,
  timestamp: fc.integer({ min: -1, max: 2 ** 45 }),
  headers: fc.array(fc.record({ key: fc.string({ unit: 'binary' }), value: bytes }), { maxLength: 2 }),
})
const padded = (data: Buffer | null): Buffer | null => data && Buffer.concat([Buffer.of(1), data, Buffer.of(2)])

test('builds the same bytes as buildBatch', async () => {
  const compressions = fc.constantFrom('none' as const, 'lz4' as const)
  await fc.assert(
    fc.property(
      fc.array(record, { minLength: 1, maxLength: 80, size: 'max' }),
      compressions,
      (records, compression) => {
        const [builder, ofWholeBuffers] = [new BatchBuilder(), new BatchBuilder()]
        for (const one of records) ofWholeBuffers.add(one)
        for (const { key, value, headers, timestamp } of records) {
          const ends = { keyEnd: 1 + (key?.length ?? 0), valueEnd: 1 + (value?.length ?? 0) }
          builder.append(
            { key: padded(key), value: padded(value), headers, keyStart: 1, valueStart: 1, ...ends },
            timestamp,
          )
        }
        const options = { compression, producerId: 7, producerEpoch: 1, baseSequence: 3 }
        expect(builder.build(options).equals(buildBatch(records, options))).toBe(true)
        expect(ofWholeBuffers.build(options).equals(buildBatch(records, options))).toBe(true)
      },
    ),
    { numRuns: 20 },
  )
})
