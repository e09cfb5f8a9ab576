import * as fc from 'fast-check'
import { jsonLayoutOf, scanJson } from './json-scanner.ts'
import { compact, isJson } from './json-text.ts'

const selector = { depth: 1, names: [Buffer.from('a')] }
const found = (text: string): (readonly [string, boolean])[] | undefined => {
  const bytes = Buffer.from(text)
  return scanJson(bytes, selector)?.map(({ start, end, hasSpace }) => [bytes.toString('utf8', start, end), hasSpace])
}

test('finds the exact text of members at one depth, also under an escaped name', () => {
  expect(found(' { "a": 9223372036854775807, "ab": {"a": 1}, "a": null, "\\u0061" : {"a":[1.10 ,"é}"]} } ')).toEqual([
    ['9223372036854775807', false],
    ['null', false],
    ['{"a":[1.10 ,"é}"]}', true],
  ])
})

test('accepts deep nesting', () => {
  expect(found(`{"a":${'['.repeat(100_000)}${']'.repeat(100_000)}}`)).toHaveLength(1)
})

test('agrees with JSON.parse after any edit of a text', async () => {
  const valid = '{"a":[-0.5e+10,0,{},[],{"b":true,"a":"\\u00e9\\n\\\\\\""},null,false,12E3]}'
  const edit = fc.tuple(
    fc.nat(valid.length),
    fc.nat(2),
    fc.constantFrom('', ...'{}[],:"\\-+.019eEun \n\t\f\0é'.split('')),
  )
  await fc.assert(
    fc.property(fc.array(edit, { maxLength: 3 }), (edits) => {
      const text = edits.reduce((all, [at, count, added]) => all.slice(0, at) + added + all.slice(at + count), valid)
      const members = found(text)
      const layout = !isJson(text) ? 'invalid' : compact(text) === text ? 'compact' : 'spaced'
      if (jsonLayoutOf(Buffer.from(text)) !== layout) return false
      if (members === undefined) return !isJson(text)
      return isJson(text) && members.every(([json, hasSpace]) => isJson(json) && hasSpace === (compact(json) !== json))
    }),
    { numRuns: 20_000 },
  )
})
