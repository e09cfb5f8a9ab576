import * as fc from 'fast-check'
import { JsonFields } from './filter-fields.ts'

const PATHS = [['a'], ['b'], ['a', 'b'], ['b', '0'], ['é'], ['\uFFFD'], ['\\u0061'], ['__proto__'], ['']]
const NAMES = ['a', 'b', 'ab', '\\u0061', '\\\\u0061', 'é', '\\u00e9', '\uFFFD', '__proto__', '']
const SCALARS = [
  'null',
  'true',
  '-0',
  '7',
  '1.50',
  '1E2',
  '1e999',
  '9007199254740993',
  '"é"',
  '"\\u0078\\""',
  '[1, {}]',
]

const objectOf = (value: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc
    .array(fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom(':', ' : '), value), { maxLength: 5 })
    .map((members) => `{${members.map(([name, colon, json]) => `"${name}"${colon}${json}`).join()}}`)

test('a scan finds the same fields as a parse, also with duplicate names, escapes and invalid bytes', async () => {
  const fields = new JsonFields()
  const readers = PATHS.map((path) => fields.readerOf(path))
  const read = (content: string | Buffer): unknown[] => {
    fields.clear()
    return readers.map((reader) => reader(content))
  }
  const scalar = fc.constantFrom(...SCALARS)
  const edit = fc.tuple(fc.nat(), fc.constantFrom(0xff, 0xc3, ...Buffer.from('{}[],:"\\0 \n')))
  await fc.assert(
    fc.property(objectOf(fc.oneof(scalar, objectOf(scalar))), fc.array(edit, { maxLength: 1 }), (json, edits) => {
      const bytes = Buffer.from(json)
      for (const [at, byte] of edits) bytes[at % bytes.length] = byte
      // A document that does not start with a brace is parsed as a whole.
      const parsed = read(` ${bytes.toString()}`)
      expect([read(bytes), read(bytes.toString())]).toEqual([parsed, parsed])
    }),
    { numRuns: 5_000, seed: 1 },
  )
})
