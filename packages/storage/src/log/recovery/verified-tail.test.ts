import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { offsetFileName } from '../../files/log-directory-names.ts'
import { LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'
import type { Segment } from '../segment/segment.ts'
import { KEPT_BATCHES_MAX, VerifiedTail } from './verified-tail.ts'

function batchOf(baseSequence: number, valueBytes: number): Buffer {
  const record = { timestamp: 1_700_000_000_000, key: null, value: Buffer.alloc(valueBytes) }
  return buildBatch([record], { producerId: 7, producerEpoch: 0, baseSequence })
}

function append(log: DiskLog, sequence: number) {
  return log.appendAsLeader(batchOf(sequence, 20_000), 0 as LeaderEpoch, 'client')
}

/** Counts the bytes of segment files that are opened from now on. */
function countBytes({ fs }: LogFixture): { read: number; written: number } {
  const counts = { read: 0, written: 0 }
  const open = fs.open.bind(fs)
  fs.open = (path, mode) => {
    const file = open(path, mode)
    if (!path.endsWith('.log')) return file
    const [read, write] = [file.readSync.bind(file), file.writevSync.bind(file)]
    file.readSync = (target, offset, length, position) => {
      counts.read += length
      return read(target, offset, length, position)
    }
    file.writevSync = (buffers, position) => {
      for (const { length } of buffers) counts.written += length
      write(buffers, position)
    }
    return file
  }
  return counts
}

test('without direct reads, recovery verifies an unsynced tail once, rewrites all of it and restores its producers', async () => {
  const fixture = new LogFixture({ config: { flushMessages: Number.MAX_SAFE_INTEGER } })
  const log = await fixture.log()
  for (let sequence = 0; sequence < 300; sequence++) append(log, sequence)
  await fixture.settle()
  fixture.kill()
  const counts = countBytes(fixture)
  const recovered = await fixture.log()
  expect(counts.written).toBe(log.sizeBytes)
  // The rewrite reads what it writes.
  expect(counts.read - counts.written).toBeLessThan(1.25 * log.sizeBytes)
  expect([299, 301, 300].map((sequence) => append(recovered, sequence).kind)).toEqual([
    'duplicate',
    'refused',
    'appended',
  ])
})

test.each([
  { failsAfter: null, rewritten: 1 },
  { failsAfter: 6, rewritten: 4 },
])(
  'with direct reads, recovery rewrites only the last batch and what a failed sync has left (%j)',
  async ({ failsAfter, rewritten }) => {
    const fixture = new LogFixture({ hasDirectReads: true, config: { flushMessages: Number.MAX_SAFE_INTEGER } })
    const log = await fixture.log()
    const path = `${log.directory}/${offsetFileName(0, '.log')}`
    const file = fixture.fs.open(path, 'read-write')
    for (let sequence = 0; sequence < 10; sequence++) {
      if (sequence === failsAfter) file.syncSync()
      append(log, sequence)
      await fixture.settle()
      if (sequence !== failsAfter) continue
      const lift = fixture.fs.inject({ operation: 'sync', code: 'EIO', pathIncludes: path })
      expect(() => file.syncSync()).toThrow('EIO')
      lift()
    }
    const written = fixture.fs.peek(path)
    fixture.kill()
    const counts = countBytes(fixture)
    const recovered = await fixture.log()
    await fixture.settle()
    expect(counts.written).toBe((rewritten * written.length) / 10)
    expect(fixture.fs.peekDurable(path).equals(written)).toBe(true)
    expect(append(recovered, 5).kind).toBe('duplicate')
  },
)

test('recovery rewrites nothing below the recovery point', async () => {
  const fixture = new LogFixture()
  append(await fixture.log(), 0)
  await fixture.close()
  await fixture.open()
  fixture.kill()
  const counts = countBytes(fixture)
  await fixture.open()
  expect(counts.written).toBe(0)
})

test('a segment is read again unless the kept batches match the replayed range', () => {
  const batch = batchOf(0, 1)
  const inputs = (added: number, inSegment: number, start: number) => {
    const segment = { sizeBytes: 100 + inSegment * batch.length } as Segment
    const tail = new VerifiedTail()
    tail.add(segment, false, Buffer.alloc(added * batch.length, batch), 100)
    return tail.producerInputs(segment, start)
  }
  expect(inputs(2, 2, 100)).toHaveLength(2)
  expect([inputs(2, 2, 0), inputs(2, 1, 100), inputs(2, 3, 100)]).toEqual([null, null, null])
  expect(inputs(KEPT_BATCHES_MAX + 1, KEPT_BATCHES_MAX + 1, 100)).toBeNull()
})
