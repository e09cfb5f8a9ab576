import { type Random, type Result, seededRandom } from '@kavka/kernel'
import { chosenSeeds } from '@kavka/testkit'
import protobuf from 'protobufjs'
import { parseSchema } from '../parse-schema.ts'
import { attempt } from '../rejection.ts'
import { protobufPair } from '../testing/index.ts'
import { decodeInOrder } from './codec/compiled-decoder.ts'
import { decodeToJson } from './codec/json-writer.ts'
import type { LinkedFile } from './types/linked-types.ts'

const AS_JSON = { longs: String, enums: String, bytes: String }

function value<T>(result: Result<T, string>): T {
  if (!result.ok) throw new Error(result.error)
  return result.value
}

/** A value in the JSON mapping. It avoids default values, which may be absent in the encoding. */
function sample(type: protobuf.Type, random: Random): Record<string, unknown> {
  const pick = (...values: unknown[]): unknown => values[random.below(values.length)]
  const single = ({ type: name, resolvedType }: protobuf.Field): unknown => {
    if (resolvedType instanceof protobuf.Type) return sample(resolvedType, random)
    if (resolvedType !== null) return pick('ONE', 'MINUS')
    if (name === 'float' || name === 'double') return pick(0.5, -1024.25)
    if (name === 'string' || name === 'bytes' || name === 'bool')
      return { string: pick('a', 'ž😀'), bytes: 'AP8=', bool: true }[name]
    const bits = name.endsWith('64') ? 64n : 32n
    const integer = pick(1n, 300n, /^(uint|fixed)/.test(name) ? 2n ** bits - 1n : -(2n ** (bits - 1n)))
    return bits === 64n ? String(integer) : Number(integer)
  }
  const chosen = new Set(type.oneofsArray.map(({ fieldsArray }) => pick(...fieldsArray)))
  const fields = type.fieldsArray.filter((field) =>
    field.partOf ? chosen.has(field) : field.required || pick(0, 1, 1),
  )
  return Object.fromEntries(
    fields.map((field) => {
      const [one, two] = [single(field), single(field)]
      return [field.name, field.map ? { 7: one, 8: two } : field.repeated ? [one, two] : one]
    }),
  )
}

test('the codec agrees with protobufjs, and a compatible reader keeps the values of the writer', () => {
  const verdicts = new Set<boolean>()
  for (const seed of chosenSeeds(40)) {
    const versions = protobufPair(seed, false).map((text) => ({
      schema: value(parseSchema('PROTOBUF', text)),
      type: protobuf.parse(text).root.resolveAll().lookup('M') as protobuf.Type,
    }))
    for (const [index, { schema, type }] of versions.entries()) {
      const read = (bytes: Uint8Array): unknown => type.toObject(type.decode(bytes), AS_JSON)
      const json = sample(type, seededRandom(seed))
      const payload = type.encode(type.fromObject(json)).finish()
      expect(JSON.parse(value(schema.decode(payload)))).toMatchObject(json)
      expect(read(value(schema.encode(JSON.stringify(json))))).toEqual(json)

      const reader = versions[1 - index]!
      const { incompatibilities, warnings } = reader.schema.checkReads(schema)
      verdicts.add(incompatibilities.length === 0)
      if (incompatibilities.length + warnings.length > 0) continue
      expect([seed, reader.schema.validate(payload)]).toEqual([seed, null])
      const kept = reader.type.toObject(reader.type.decode(payload))
      expect(Object.keys(json).filter((name) => name in reader.type.fields && !(name in kept))).toEqual([])
    }
  }
  expect(verdicts.size).toBe(2)
})

test('the compiled decoder agrees with the general one on valid, merged, truncated and corrupt payloads', () => {
  let compiled = 0
  for (const seed of chosenSeeds(40)) {
    const random = seededRandom(seed)
    const texts = protobufPair(seed, false)
    const schemas = texts.map((text) => value(parseSchema('PROTOBUF', text)))
    const valid = texts.map((text, index) => {
      const type = protobuf.parse(text).root.resolveAll().lookup('M') as protobuf.Type
      return value(schemas[index]!.encode(JSON.stringify(sample(type, random))))
    })
    const whole = Buffer.concat(valid)
    const payloads: Uint8Array[] = [...valid, whole]
    for (const bytes of valid)
      for (let at = 0; at < bytes.length; at++) payloads.push(bytes.subarray(0, at), bytes.with(at, random.below(256)))
    for (const schema of schemas) {
      const { file } = schema as unknown as { file: LinkedFile }
      for (const payload of payloads) {
        const json = decodeInOrder(file, file.messages[0]!, payload)
        if (json === null) continue
        compiled++
        expect(value(attempt(() => decodeToJson(file, file.messages[0]!, payload)))).toBe(json)
      }
    }
  }
  expect(compiled).toBeGreaterThan(0)
})
