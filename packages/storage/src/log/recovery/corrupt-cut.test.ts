import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'

const SEGMENT = `${LOG_DIR}/golden-0/00000000000000000000.log`
const CUT = 7 as Offset
/** The bytes of the base offset, the length, the magic byte and the last offset delta. */
const POSITIONS = [0, 6, 7, 8, 11, 16, 23, 26]
const newBatch = (): Buffer => buildBatch([{ timestamp: 1, key: null, value: null }])

async function cutWithFlip(offset: number, at: number, bits: number, indexIntervalBytes: number) {
  const fixture = new LogFixture({ config: { flushMessages: 1, indexIntervalBytes } })
  const log = await fixture.log()
  for (let count = 0; count < 10; count++) log.appendAsLeader(newBatch(), 0 as LeaderEpoch, 'client')
  await fixture.settle()
  const position = offset * newBatch().length + at
  fixture.fs.corrupt(SEGMENT, position, Buffer.of(fixture.fs.peek(SEGMENT)[position]! ^ bits))
  log.truncateTo(CUT, 'link-rewind')
  return { log, batchCount: fixture.fs.peek(SEGMENT).length / newBatch().length }
}

describe.each([0, 150, 4_096])('a truncation with an index interval of %d bytes', (interval) => {
  const flips = POSITIONS.flatMap((at) => [0x01, 0x04, 0x80].map((bits) => ({ at, bits })))

  test('removes a corrupt batch at the cut', async () => {
    for (const { at, bits } of flips) {
      const { log, batchCount } = await cutWithFlip(CUT, at, bits, interval)
      expect([log.logEndOffset, batchCount, log.corruption]).toEqual([CUT, CUT, null])
    }
  })

  test('keeps all bytes if the length of the last remaining batch is corrupt', async () => {
    for (let bits = 1; bits < 256; bits++) {
      const { log, batchCount } = await cutWithFlip(CUT - 1, 11, bits, interval)
      expect([bits, batchCount, log.corruption !== null]).toEqual([bits, 10, true])
    }
  })

  test('is not prevented by a corrupt record before the cut', async () => {
    expect(await cutWithFlip(CUT - 1, 63, 1, interval)).toMatchObject({ batchCount: CUT })
  })

  test.each([4, 5, 6])('reports corrupt batch %d, or ends the log after its last remaining batch', async (offset) => {
    for (const { at, bits } of flips) {
      const { log, batchCount } = await cutWithFlip(offset, at, bits, interval)
      const isRight = log.corruption !== null || (log.logEndOffset === batchCount && batchCount <= CUT)
      expect({ at, bits, isRight }).toEqual({ at, bits, isRight: true })
    }
  })
})
