import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'
import { ReadMemory } from './read-memory.ts'

const NOW = 1_700_000_400_000
const EPOCH = 0 as LeaderEpoch
const options = { pieceBytes: 1_000, idlePiecesMax: 2 }

test('reuses released buffers but not buffers in use', () => {
  const memory = new ReadMemory(options)
  const first = memory.lend(900)
  const second = memory.lend(1_000)
  expect(second.bytes.buffer).not.toBe(first.bytes.buffer)
  first.giveBack()
  const third = memory.lend(500)
  expect(third.bytes.length).toBe(500)
  expect(third.bytes.buffer).toBe(first.bytes.buffer)
  expect(memory.lend(500).bytes.buffer).not.toBe(second.bytes.buffer)
})

test('reuses a buffer of several pieces only for reads that need as many', () => {
  const memory = new ReadMemory({ ...options, idlePiecesMax: 5 })
  const lent = [memory.lend(2_500), memory.lend(2_500)]
  for (const read of lent) read.giveBack()
  expect(memory.idlePieces).toBe(3)
  const { buffer } = lent[0]!.bytes
  expect([2_000, 3_001, 3_000].map((size) => memory.lend(size).bytes.buffer === buffer)).toEqual([false, false, true])
})

test('releasing a buffer twice is an error', () => {
  const piece = new ReadMemory(options).lend(900)
  piece.giveBack()
  expect(() => piece.giveBack()).toThrow('released only once')
})

test('bounds the pool and bypasses it for very large and very small reads', () => {
  const memory = new ReadMemory(options)
  const lent = [memory.lend(900), memory.lend(900), memory.lend(900)]
  for (const piece of lent) piece.giveBack()
  expect(memory.idlePieces).toBe(2)
  for (const size of [8_001, 10]) {
    const own = memory.lend(size)
    expect(own.bytes.length).toBe(size)
    own.giveBack()
  }
  expect(memory.idlePieces).toBe(2)
})

test('a log reads only into released buffers', async () => {
  const fixture = new LogFixture({ manager: { tailCacheBytesMax: 0 } })
  const log = await fixture.log()
  for (let i = 0; i < 4; i++)
    log.appendAsLeader(buildBatch([{ timestamp: NOW, key: null, value: Buffer.alloc(90_000, i) }]), EPOCH, 'client')
  await fixture.settle()
  const readAt = async (at: number) => {
    const outcome = await log.read({
      startOffset: at as Offset,
      endOffsetMax: 4 as Offset,
      bytesMax: 100_000,
      minimum: 'at-least-one-batch',
    })
    if (outcome.kind !== 'read') throw new Error(outcome.kind)
    return outcome
  }
  const first = await readAt(0)
  const second = await readAt(1)
  const kept = Buffer.concat(second.records)
  expect(second.records[0]!.buffer === first.records[0]!.buffer).toBe(false)
  first.memory!.giveBack()
  const third = await readAt(3)
  expect(third.records[0]!.buffer === first.records[0]!.buffer).toBe(true)
  expect(third.records[0]!.at(-2)).toBe(3)
  expect(Buffer.concat(second.records)).toEqual(kept)
})

test('frees its idle buffers after a period without reads, and keeps those in use', () => {
  const memory = new ReadMemory(options)
  const [released, inUse] = [memory.lend(900), memory.lend(900)]
  released.giveBack()
  memory.freeIfIdle()
  expect(memory.idlePieces).toBe(1)
  memory.freeIfIdle()
  expect([memory.idlePieces, released.bytes.length, inUse.bytes.length]).toEqual([0, 0, 900])
})
