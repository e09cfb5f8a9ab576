import type { File } from '@kavka/kernel'
import { buildBatch, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import { readBatches } from './log-reader.ts'
import { ReadMemory } from './read-memory.ts'

const batch = buildBatch([{ timestamp: 1, key: null, value: Buffer.alloc(100, 1) }])

/** A file of one batch; its reads are counted. */
function fileOf(bytes: Buffer): { file: File; reads: () => number } {
  let reads = 0
  const read = async (target: Buffer, targetOffset: number, length: number, position: number): Promise<number> => {
    if (++reads > 100) throw new Error('reads for ever')
    return bytes.copy(target, targetOffset, position, position + length)
  }
  return { file: { read } as Partial<File> as File, reads: () => reads }
}

const range = { offsetMin: 0, offsetEnd: 1, firstLastOffsetMax: Infinity }
const memory = new ReadMemory({ pieceBytes: 1_024, idlePiecesMax: 1 })
const request = (bytesMax: number) => {
  return { startOffset: 0 as Offset, endOffsetMax: 1 as Offset, bytesMax, minimum: 'at-least-one-batch' as const }
}

test('reports corruption instead of looping if too few bytes remain for a batch', async () => {
  const { file, reads } = fileOf(batch)
  const end = batch.length
  expect(await readBatches(file, { ...range, start: end - 5, end }, request(1_000), memory)).toMatchObject({
    kind: 'corrupt',
    position: end - 5,
  })
  expect(reads()).toBe(1)
})

test('reads a whole first batch even if it exceeds the limit', async () => {
  const { file } = fileOf(batch)
  expect(await readBatches(file, { ...range, start: 0, end: batch.length }, request(0), memory)).toMatchObject({
    kind: 'read',
    nextOffset: 1,
  })
})

test('skips an oversized batch after reading only its header, and releases the memory', async () => {
  const large = buildBatch([{ timestamp: 1, key: null, value: Buffer.alloc(50_000, 1) }])
  const lent = new ReadMemory({ pieceBytes: 16_384, idlePiecesMax: 1 })
  const { file, reads } = fileOf(large)
  const wanted = { ...request(1_000), minimum: 'none' as const }
  expect(await readBatches(file, { ...range, start: 0, end: large.length }, wanted, lent)).toEqual({ kind: 'left-out' })
  expect(reads()).toBe(1)
  expect(lent.idlePieces).toBe(1)
})

test.each([
  [0, { kind: 'read', nextOffset: 3, records: { length: 3 * batch.length } }],
  [2, { kind: 'read', nextOffset: 3, records: { length: batch.length } }],
  [3, { kind: 'corrupt', position: 3 * batch.length, offset: 3, message: 'batch checksum mismatch' }],
  [4, { kind: 'read', nextOffset: 6, records: { length: 2 * batch.length } }],
])('a read from offset %i does not return the corrupt batch at offset 3', async (startOffset, expected) => {
  const bytes = Buffer.concat(Array.from({ length: 6 }, () => batch))
  for (let offset = 0; offset < 6; offset++) setBaseOffsetAndLeaderEpoch(bytes, offset * batch.length, offset, 0)
  bytes[4 * batch.length - 10]! ^= 1
  const whole = { ...range, start: 0, end: bytes.length, offsetEnd: 6 }
  const wanted = { ...request(10_000), startOffset: startOffset as Offset, endOffsetMax: 6 as Offset }
  expect(await readBatches(fileOf(bytes).file, whole, wanted, memory)).toMatchObject(expected)
})
