import { binaryOf } from '../state/binary-string.ts'
import type { Serde } from '../types/serde.ts'
import { decoderOf, encoderOf, partitionKeyOf } from './binary-forms.ts'
import { Serdes } from './serdes.ts'
import { WindowedSerdes } from './windowed-serde.ts'

const TEXTS = ['', 'key', 'é', '\u0080', '€😀', 'a'.repeat(13), '€'.repeat(16_384), '€'.repeat(16_385)]
const LONGS = [0, 1, -1, 2 ** 31, -(2 ** 32), 2 ** 32 + 255, Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER]

function int64Of(value: number): Buffer {
  return Buffer.from(BigInt.asUintN(64, BigInt(value)).toString(16).padStart(16, '0'), 'hex')
}

function check<T>(serde: Serde<T>, value: T, bytes: Buffer): void {
  expect([encoderOf(serde)?.(value), binaryOf(serde.serialize(value, 't'))]).toEqual([binaryOf(bytes), binaryOf(bytes)])
  expect(decoderOf(serde)(binaryOf(bytes), 't')).toEqual(value)
}

test('the binary forms have the bytes of the formats', () => {
  for (const text of TEXTS) {
    check(Serdes.string, text, Buffer.from(text))
    check(Serdes.json(), text, Buffer.from(JSON.stringify(text)))
    check(Serdes.bytes, Buffer.from(text), Buffer.from(text))
  }
  for (const long of LONGS) check(Serdes.long, long, int64Of(long))
  for (const integer of [0, -1, 2 ** 31 - 1, -(2 ** 31)]) check(Serdes.integer, integer, int64Of(integer).subarray(4))
  for (const end of [...LONGS, 2 ** 60]) {
    const serde = WindowedSerdes.session(Serdes.string)
    const bytes = Buffer.concat([Buffer.from('é'), int64Of(end), int64Of(7)])
    check(serde, { key: 'é', window: { start: 7, end } }, bytes)
    expect(partitionKeyOf(serde)?.(binaryOf(bytes))).toBe(binaryOf(Buffer.from('é')))
  }
})

test.each<[Serde<unknown>, string, string]>([
  [Serdes.string, '\u00ff', 'needs UTF-8 text'],
  [Serdes.json(), '{', 'cannot parse'],
  [Serdes.long, 'short', 'needs 8 bytes'],
  [Serdes.long, binaryOf(int64Of(2 ** 53)), 'cannot represent'],
])('a decoder rejects what its serde rejects (%#)', (serde, binary, message) => {
  expect(() => decoderOf(serde)(binary, 't')).toThrow(message)
})

test('a modified copy of a serde uses its own functions', () => {
  const serde: Serde<string> = {
    ...Serdes.string,
    serialize: () => Buffer.from('own'),
    deserialize: () => 'own',
    partitionKey: (bytes) => bytes.subarray(1),
  }
  expect([encoderOf(serde), encoderOf(WindowedSerdes.session(serde))]).toEqual([undefined, undefined])
  expect([decoderOf(serde)('key', 't'), partitionKeyOf(serde)?.('key')]).toEqual(['own', 'ey'])
})
