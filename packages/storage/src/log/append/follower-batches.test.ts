import { seededRandom } from '@kavka/kernel'
import { buildBatch, ErrorCode, leaderEpoch, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import { selectForFollower } from './follower-batches.ts'

const EMPTY_LOG = { name: 'orders-0', logStartOffset: 0, logEndOffset: 0 }
const CRC_AT = 17

function batchesOf(valueBytes: readonly number[], epochOf = (_offset: number) => 1): Buffer[] {
  return valueBytes.map((bytes, offset) => {
    const batch = buildBatch([{ timestamp: offset, key: null, value: Buffer.alloc(bytes, offset) }])
    setBaseOffsetAndLeaderEpoch(batch, 0, offset, epochOf(offset))
    return batch
  })
}

test('a changed bit in any batch rejects the append and names that batch, and the bytes stay as they were', () => {
  const random = seededRandom(3)
  for (let round = 0; round < 200; round++) {
    const batches = batchesOf(Array.from({ length: 1 + random.below(round < 5 ? 2_000 : 20) }, () => random.below(600)))
    const intact = Buffer.concat(batches)
    const selection = selectForFollower(intact, leaderEpoch(1), EMPTY_LOG)
    expect(selection.kind === 'selected' && selection.batches.length).toBe(batches.length)
    expect(intact.equals(Buffer.concat(batches))).toBe(true)

    const victim = batches[random.below(batches.length)]!
    victim[CRC_AT + random.below(victim.length - CRC_AT)]! ^= 1 << random.below(8)
    const corrupt = Buffer.concat(batches)
    expect(selectForFollower(corrupt, leaderEpoch(1), EMPTY_LOG)).toEqual({
      kind: 'refused',
      errorCode: ErrorCode.CORRUPT_MESSAGE,
      message: `Record is corrupt (stored crc = ${victim.readUInt32BE(CRC_AT)}) in topic partition orders-0.`,
    })
    expect(corrupt.equals(Buffer.concat(batches))).toBe(true)
  }
})

test.each([
  ['a partial batch', Buffer.concat(batchesOf([300, 300, 300])).subarray(0, -1)],
  ['a batch of a later epoch', Buffer.concat(batchesOf([300, 300, 300], (offset) => (offset < 2 ? 1 : 2)))],
])('the batches before %s are verified and selected', (_what, records) => {
  expect(selectForFollower(records, leaderEpoch(1), EMPTY_LOG)).toMatchObject({
    batches: [{ baseOffset: 0 }, { baseOffset: 1 }],
  })
  records[500]! ^= 1
  expect(selectForFollower(records, leaderEpoch(1), EMPTY_LOG)).toMatchObject({ errorCode: ErrorCode.CORRUPT_MESSAGE })
})
