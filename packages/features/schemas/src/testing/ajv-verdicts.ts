/** Compares this package with Ajv's verdicts on `JSON_VALUES`. */
import { parseSchema } from '../parse-schema.ts'
import { JSON_VALUES, jsonSchemaPair } from './json-schema-pairs.ts'

/** `line` has the verdicts of both schemas in hexadecimal, one bit per value. `-` leaves a schema to this package. */
export function differencesFromAjv(seed: number, line: string): { differences: string[]; compatible: number } {
  const differences: string[] = []
  const payloads = JSON_VALUES.map((value) => Buffer.from(JSON.stringify(value)))
  const pair = jsonSchemaPair(seed).map((json, index) => {
    const parsed = parseSchema('JSON', JSON.stringify(json))
    if (!parsed.ok) throw new Error(`seed ${seed}: ${parsed.error}`)
    const accepted = verdictBits(payloads.map((payload) => parsed.value.validate(payload) === null))
    const expected = line.split('\t')[index]
    if (expected !== '-' && expected !== accepted.toString(16))
      differences.push(`seed ${seed}: Ajv accepts other values for ${parsed.value.canonicalText}`)
    return { schema: parsed.value, accepted }
  })
  let compatible = 0
  for (const [index, reader] of pair.entries()) {
    const writer = pair[1 - index]!
    if (reader.schema.checkReads(writer.schema).incompatibilities.length > 0) continue
    compatible++
    if ((writer.accepted & ~reader.accepted) !== 0n)
      differences.push(`seed ${seed}: ${reader.schema.canonicalText} rejects values of ${writer.schema.canonicalText}`)
  }
  return { differences, compatible }
}

export function verdictBits(verdicts: readonly boolean[]): bigint {
  return BigInt(`0b${verdicts.map(Number).join('')}`)
}
