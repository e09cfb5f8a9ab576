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

const read = (text: string, serde = Serdes.json<{ id: number }>()) => serde.deserialize(Buffer.from(text), 't')
const written = (value: unknown): string => Serdes.json().serialize(value, 't').toString()

test.each([
  '9007199254740993',
  '-1234567890123456789',
  '100000000000000000000000',
  '0.1234567890123456789',
  '12345678901234567.89',
  '1.00000000000000000001E+5',
  '1e400',
  '-1e-400',
])('Serdes.json keeps the number %s', (number) => {
  const text = `{"id":${number},"all":[${number},null]}`
  const value = read(text)
  expect([written(value), written({ ...value }), written(read(number))]).toEqual([text, text, number])
  expect([written({ other: value.id }), String(value.id)]).toEqual([`{"other":${number}}`, number])
  expect(value.id / 2).toBe(Number(number) / 2)
  expect(value.id).toBe(read(text).id)
})

test('Serdes.json reads all other numbers as plain numbers', () => {
  const exact =
    '[9223372036854776000,1e+300,0.30000000000000004,1700000000000000,1.50000000000000000,1.0E10,-0,"a 1e999"]'
  expect(read(exact)).toStrictEqual(JSON.parse(exact))
  expect(Object.values(read(`{"id":9007199254740993,"exact":${exact}}`))[1]).toStrictEqual(JSON.parse(exact))
  expect(Serdes.json()).toBe(Serdes.json())
})

test('roundLargeIntegers rounds or rejects a long integer', () => {
  const text = '{"id":9007199254740993}'
  expect(read(text, Serdes.json({ roundLargeIntegers: true }))).toEqual({ id: 2 ** 53 })
  expect(() => read(text, Serdes.json({ roundLargeIntegers: false }))).toThrow('cannot represent 9007199254740993')
})
