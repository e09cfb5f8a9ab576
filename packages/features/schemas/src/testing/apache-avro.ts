/** Compares this package with the results of `test-cluster/compat/avro/AvroOracle.java`. */
import { changesMeaning } from '../avro/silent-changes.ts'
import { parseSchema } from '../parse-schema.ts'
import { avroPair } from './avro-pairs.ts'

export function differencesFromApacheAvro(seed: number, line: string): string[] {
  const [firstText, secondText, firstReads, secondReads, hex, json] = line.split('\t')
  const differences: string[] = []
  const compare = (what: string, actual: unknown, expected: string | undefined): void => {
    if (String(actual) !== expected) differences.push(`seed ${seed}, ${what}: ${actual}, but Avro has ${expected}`)
  }
  const [first, second] = avroPair(seed).map((text, index) => {
    const parsed = parseSchema('AVRO', text)
    compare('text', parsed.ok ? parsed.value.canonicalText : 'invalid', index === 0 ? firstText : secondText)
    return parsed.ok ? parsed.value : undefined
  })
  if (first === undefined || second === undefined) return differences
  // Apache Avro does not compare logical types.
  compare('first reads second', first.checkReads(second).incompatibilities.every(changesMeaning), firstReads)
  compare('second reads first', second.checkReads(first).incompatibilities.every(changesMeaning), secondReads)
  // Avro's JSON encoder writes nothing for a record that holds only empty records.
  if (hex === undefined || !json) return differences
  const decoded = first.decode(Buffer.from(hex, 'hex'), { unions: 'wrapped' })
  for (const text of [json, decoded.ok ? decoded.value : decoded.error]) {
    const encoded = first.encode(text, { unions: 'wrapped' })
    compare(`encoding of ${text}`, encoded.ok ? Buffer.from(encoded.value).toString('hex') : encoded.error, hex)
  }
  return differences
}
