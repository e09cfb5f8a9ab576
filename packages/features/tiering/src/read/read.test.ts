import { buildBatch } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LogReadRequest } from '@kavka/storage'
import { VirtualScheduler } from '@kavka/testkit'
import { readBlock } from './block-content.ts'
import { DownloadMemory } from './download-memory.ts'
import type { Resident } from './download-memory.ts'

describe('a read of a block', () => {
  const record = { timestamp: 1, key: null, value: Buffer.from('x') }
  const batchAt = (baseOffset: number): Buffer => buildBatch([record, record], { baseOffset })
  const batchBytes = batchAt(0).length
  const content = {
    batches: Buffer.concat([10, 12, 20].map(batchAt)),
    aborted: [
      [1, 4, 11],
      [2, 10, 500],
      [3, 20, 21],
    ] as const,
  }
  const read = (startOffset: number, more: Partial<LogReadRequest> = {}) =>
    readBlock(content, {
      startOffset: startOffset as Offset,
      endOffsetMax: 100 as Offset,
      bytesMax: 1_000,
      minimum: 'none',
      ...more,
    })

  test('starts with the batch that contains the offset, or with the next one after a gap', () => {
    expect(read(13)).toMatchObject({ sizeBytes: 2 * batchBytes, nextOffset: 22 })
    expect(read(15)).toMatchObject({ sizeBytes: batchBytes, nextOffset: 22 })
  })

  test('keeps to the limits of the request', () => {
    expect(read(10, { endOffsetMax: 12 as Offset })).toMatchObject({ nextOffset: 12 })
    expect(read(10, { bytesMax: 1 })).toMatchObject({ sizeBytes: 0, nextOffset: 10 })
    expect(read(10, { bytesMax: 1, minimum: 'at-least-one-batch' })).toMatchObject({ nextOffset: 12 })
  })

  test('lists only the aborted transactions that overlap its records (KAFKA-17801)', () => {
    const { aborted } = read(12, { isolation: 'read_committed', bytesMax: batchBytes })
    expect(aborted).toEqual([{ producerId: 2, firstOffset: 10 }])
  })
})

describe('the memory for downloads', () => {
  const MIB = 2 ** 20

  function setUp() {
    const scheduler = new VirtualScheduler()
    const memory = new DownloadMemory(() => 4 * MIB, scheduler)
    const events: string[] = []
    const block = (name: string, use: Resident['use']) => ({
      sizeBytes: 2 * MIB,
      use,
      evicted: () => void events.push(`evicted ${name}`),
    })
    const reserve = (name: string, use: Resident['use']) => {
      const one = block(name, use)
      void memory.reserve(one).then(() => events.push(`admitted ${name}`))
      return one
    }
    return { scheduler, memory, events, block, reserve }
  }

  test('a block stays until its reader has finished it, and further readers wait in order', async () => {
    const { memory, events, reserve } = setUp()
    const [first] = ['a', 'b', 'c', 'd'].map((name) => reserve(name, 'wanted'))
    await Promise.resolve()
    expect(events.splice(0)).toEqual(['admitted a', 'admitted b'])
    first!.use = 'finished'
    memory.used(first!)
    await Promise.resolve()
    expect(events).toEqual(['evicted a', 'admitted c'])
    expect(memory.usedBytes).toBe(4 * MIB)
  })

  test('a block whose reader has left is evicted after a while, but never during its download', async () => {
    const { scheduler, events, reserve } = setUp()
    reserve('a', 'loading')
    reserve('b', 'wanted')
    reserve('c', 'loading')
    await scheduler.advance(60_000)
    expect(events).toEqual(['admitted a', 'admitted b', 'evicted b', 'admitted c'])
  })

  test('read-ahead uses at most half of the memory, and gives way to a reader', async () => {
    const { memory, events, block, reserve } = setUp()
    expect(['a', 'b'].map((name) => memory.reserveAhead(block(name, 'ahead')))).toEqual([true, false])
    reserve('c', 'wanted')
    reserve('d', 'wanted')
    await Promise.resolve()
    expect(events).toEqual(['evicted a', 'admitted c', 'admitted d'])
  })
})
