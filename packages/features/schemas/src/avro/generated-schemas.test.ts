import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { seededRandom } from '@kavka/kernel'
import { chosenSeeds } from '@kavka/testkit'
import { parseSchema } from '../parse-schema.ts'
import { avroPair, differencesFromApacheAvro } from '../testing/index.ts'

test('texts, verdicts and encodings equal those recorded from Apache Avro', () => {
  const lines = readFileSync(join(__dirname, 'testdata/apache-avro.tsv'), 'utf8').split('\n').slice(0, -1)
  expect(lines).toHaveLength(80)
  expect(lines.flatMap((line, index) => differencesFromApacheAvro(index + 1, line))).toEqual([])
})

test('a mutated schema is rejected, or its text is stable and its codec agrees with itself', () => {
  const TOKEN = /"(?:[^"\\]|\\.)*"|\[\]|\w+/g
  for (const seed of chosenSeeds(150)) {
    const random = seededRandom(seed)
    const [original] = avroPair(seed)
    const tokens = [...(original.match(TOKEN) ?? []), '[]', '{}', 'null', '-1']
    const text = original.replace(TOKEN, (token) =>
      random.below(40) > 0 ? token : tokens[random.below(tokens.length)]!,
    )
    const parsed = parseSchema('AVRO', text)
    if (!parsed.ok) continue
    const schema = parsed.value
    expect(parseSchema('AVRO', schema.canonicalText)).toMatchObject({ value: { canonicalText: schema.canonicalText } })
    expect(schema.checkReads(schema).incompatibilities.filter(({ rule }) => rule !== 'AMBIGUOUS_FIELD_ALIAS')).toEqual(
      [],
    )
    for (let length = 0; length < 8; length++) {
      const payload = random.bytes(length).map((byte) => (byte < 230 ? byte & 2 : byte))
      const decoded = schema.decode(payload, { unions: 'wrapped' })
      expect(schema.validate(payload)).toBe(decoded.ok ? null : decoded.error)
      if (decoded.ok) expect(schema.encode(decoded.value, { unions: 'wrapped' })).toMatchObject({ ok: true })
    }
  }
})
