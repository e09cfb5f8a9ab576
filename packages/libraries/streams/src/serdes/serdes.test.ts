import type { Serde } from '../types/serde.ts'
import { Serdes } from './serdes.ts'

const serdes: Record<string, Serde<unknown>> = { ...Serdes, json: Serdes.json() }
const hex = (text: string): Buffer => Buffer.from(text, 'hex')

test.each([
  ['string', 'ü\ufffd', 'c3bcefbfbd'],
  ['string', '', ''],
  ['long', -1, 'ffffffffffffffff'],
  ['long', 2 ** 32 + 2 ** 31, '0000000180000000'],
  ['long', Number.MAX_SAFE_INTEGER, '001fffffffffffff'],
  ['long', Number.MIN_SAFE_INTEGER, 'ffe0000000000001'],
  ['bigint', -(2n ** 63n), '8000000000000000'],
  ['integer', -2, 'fffffffe'],
  ['double', 1.5, '3ff8000000000000'],
  ['bytes', hex('00ff'), '00ff'],
  ['json', { a: [1] }, '7b2261223a5b315d7d'],
  ['json', [{}], '5b7b7d5d'],
])('Serdes.%s writes %p as %s and reads it back', (name, value, bytes) => {
  expect(serdes[name]!.serialize(value, 't').toString('hex')).toBe(bytes)
  expect(serdes[name]!.deserialize(hex(bytes), 't')).toEqual(value)
})

test.each([
  ['string', 1],
  ['long', 1.5],
  ['long', 2 ** 53],
  ['long', '1'],
  ['bigint', 1],
  ['bigint', 2n ** 63n],
  ['integer', 2 ** 31],
  ['integer', NaN],
  ['double', '1'],
  ['bytes', 'text'],
  ['json', Symbol('s')],
  ['string', '😀'.slice(0, 1)],
  ['json', NaN],
  ['json', { sums: [1, -Infinity] }],
  ['json', { at: new Date('never') }],
  ['json', { toJSON: () => NaN }],
  ['json', { user: Promise.resolve(1) }],
  ['json', { ids: new Set([1]).values() }],
  ['json', new Set([1])],
  ['json', { users: [new Map()] }],
])('Serdes.%s rejects the value %p', (name, value) => {
  expect(() => serdes[name]!.serialize(value, 't')).toThrow(new RegExp(`^Serdes.${name} needs .*, but got `))
})

test.each([
  ['string', 'ff', 'needs UTF-8 text'],
  ['long', '01', 'needs 8 bytes, but the data has 1'],
  ['long', '0020000000000001', 'cannot represent 9007199254740993 as a number; use Serdes.bigint'],
  ['bigint', '', 'needs 8 bytes'],
  ['integer', '0000000000000001', 'needs 4 bytes'],
  ['double', '00000001', 'needs 8 bytes'],
  ['json', '7b', 'cannot parse the data'],
  ['json', '00000000017b7d', 'use a registry serde'],
])('Serdes.%s rejects the data %s', (name, bytes, message) => {
  expect(() => serdes[name]!.deserialize(hex(bytes), 't')).toThrow(message)
})

test('Serdes.bytes shares no memory with its argument', () => {
  const given = hex('01')
  const results = [Serdes.bytes.serialize(given, 't'), Serdes.bytes.deserialize(given, 't')]
  given.fill(2)
  expect(results).toEqual([hex('01'), hex('01')])
})

test('Serdes.json names the property that it would lose, and accepts real nulls', () => {
  expect(() => Serdes.json().serialize({ sum: { cents: NaN } }, 't')).toThrow('in property sum.cents, but got NaN')
  const value = { none: null, text: 'null', at: new Date(0), empty: [[], {}, Object.create(null)] }
  expect(Serdes.json().serialize(value, 't').toString()).toBe(JSON.stringify(value))
})

test('Serdes.json reports a rounded integer once per topic, and reads every number that it wrote', () => {
  for (const text of ['9007199254740993', '{"id":-1234567890123456789}']) {
    const warn = jest.spyOn(process, 'emitWarning').mockClear().mockReturnValue()
    expect(() => Serdes.json({ roundLargeIntegers: false }).deserialize(Buffer.from(text), 't')).toThrow(
      'cannot represent',
    )
    for (const serde of [Serdes.json(), Serdes.json(), Serdes.json({ roundLargeIntegers: true })])
      expect(serde.deserialize(Buffer.from(text), text)).toEqual(JSON.parse(text))
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`of topic ${text} as a number`)]])
  }
  expect(Serdes.json()).toBe(Serdes.json())
  const value = [2 ** 63, 1e30, 0.1 + 0.2, 'id 1234567890123456789']
  expect(Serdes.json({ roundLargeIntegers: false }).deserialize(Serdes.json().serialize(value, 't'), 't')).toEqual(
    value,
  )
})
