import { readFileSync } from 'node:fs'
import { crc32, gzipSync } from 'node:zlib'
import { describe, expect, test } from '@jest/globals'
import type { Result } from '@kavka/kernel'
import {
  batchCodecId,
  batchesIn,
  batchFault,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchMaxTimestamp,
  batchSizeBytes,
  batchTimestampType,
  buildBatch,
  codecOfId,
  recordsOf,
  writeInt64At,
} from '@kavka/protocol'
import { withCurrentFormat } from './legacy-messages.ts'

const golden = readFileSync(new URL('../../testdata/legacy-messages.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split(' '))
  .map(([format, codec, type, hex]) => ({ format, codec, type, bytes: Buffer.from(hex!, 'hex') }))
const wrapper = golden.find(({ format, codec }) => format === 'v1' && codec === 'gzip')!.bytes
const current = buildBatch([{ timestamp: 1, key: null, value: Buffer.from('new') }], { partitionLeaderEpoch: 7 })

function valueOf<T>(result: Result<T, unknown>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error))
  return result.value
}

/** A v0 gzip wrapper with a valid checksum, whose inner messages have these offsets. */
function wrapperOf(offsets: readonly number[]): Buffer {
  const plain = golden[0]!.bytes
  const inner = offsets.map((offset) => {
    const message = Buffer.from(plain.subarray(0, batchSizeBytes(plain, 0)))
    writeInt64At(message, 0, offset)
    return message
  })
  const bytes = Buffer.concat([Buffer.alloc(26), gzipSync(Buffer.concat(inner))])
  bytes.writeInt32BE(bytes.length - 12, 8)
  bytes.writeInt8(1, 17)
  bytes.writeInt32BE(bytes.length - 26, 22)
  bytes.writeUInt32BE(crc32(bytes.subarray(16)), 12)
  return bytes
}

describe('withCurrentFormat', () => {
  test('keeps all digits of a timestamp above 2^53', () => {
    const { bytes } = golden.find(({ format, codec, type }) => `${format} ${codec} ${type}` === 'v1 none CreateTime')!
    const message = Buffer.from(bytes.subarray(0, batchSizeBytes(bytes, 0)))
    message.writeBigInt64BE(2n ** 60n + 1n, 18)
    message.writeUInt32BE(crc32(message.subarray(16)), 12)
    const converted = valueOf(withCurrentFormat(message))
    // The base timestamp, and the record's delta as a zigzag varlong.
    expect([converted.readBigInt64BE(27), converted.toString('hex', 63, 72)]).toEqual([0n, '828080808080808020'])
  })

  test.each(golden)('converts $format messages with codec $codec and $type', ({ format, codec, type, bytes }) => {
    const time = (created: number) => (format === 'v0' ? -1 : type === 'LogAppendTime' ? 9000 : created)
    const records = [
      { offset: 5_000_000_002, timestamp: time(2000), key: Buffer.from('a'), value: Buffer.from('one') },
      { offset: 5_000_000_003, timestamp: time(3000), key: null, value: Buffer.alloc(0) },
      { offset: 5_000_000_200, timestamp: time(1000), key: Buffer.from('c'), value: null },
    ]
    const converted = valueOf(withCurrentFormat(bytes))
    expect(
      [...batchesIn(converted)].map(({ at }) => ({
        header: [batchMagic(converted, at), batchLeaderEpoch(converted, at), batchFault(converted, at)],
        codec: codecOfId(batchCodecId(converted, at)),
        type: batchTimestampType(converted, at),
        lastOffset: batchLastOffset(converted, at),
        maxTimestamp: batchMaxTimestamp(converted, at),
        records: valueOf(recordsOf(converted, at)),
      })),
    ).toMatchObject(
      (codec === 'none' ? records.map((record) => [record]) : [records]).map((batch) => ({
        header: [2, -1, null],
        codec,
        type,
        lastOffset: batch.at(-1)!.offset,
        maxTimestamp: Math.max(...batch.map(({ timestamp }) => timestamp)),
        records: batch,
      })),
    )
  })

  test('does not copy v2 batches', () => {
    const records = Buffer.concat([current, current, wrapper.subarray(0, 30)])
    const result = valueOf(withCurrentFormat(records))
    expect(result.buffer).toBe(records.buffer)
    expect([result.byteOffset, result.length]).toEqual([records.byteOffset, 2 * current.length])
  })

  test('keeps mixed formats in order and drops a truncated last entry', () => {
    const entries = [current, wrapper, current, wrapper]
    for (const [index, last] of entries.entries()) {
      const whole = entries.slice(0, index)
      const expected = Buffer.concat(whole.map((one) => (one === current ? one : valueOf(withCurrentFormat(one)))))
      for (let size = 0; size < last.length; size++)
        expect(valueOf(withCurrentFormat(Buffer.concat([...whole, last.subarray(0, size)]))).equals(expected)).toBe(
          true,
        )
    }
  })

  test.each([
    ['a checksum mismatch', Buffer.from(wrapper).fill(1, 20, 21), /v1 message at offset 5000000200: .*stored crc/],
    ['an unknown magic', Buffer.from(wrapper).fill(3, 16, 17), /invalid size or magic/],
    ['an empty wrapper', wrapperOf([]), /no inner records/],
    ['a repeated offset', wrapperOf([4, 4]), /do not increase/],
    ['an offset delta beyond 32 bits', wrapperOf([0, 2 ** 31]), /too far apart/],
  ])('rejects %s', (_, bytes, error) => {
    expect(withCurrentFormat(bytes)).toEqual({ ok: false, error: expect.stringMatching(error) })
  })
})
