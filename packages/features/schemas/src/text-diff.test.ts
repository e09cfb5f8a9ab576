import * as fc from 'fast-check'
import { diffLines, readableText } from './text-diff.ts'

test('indenting keeps the order of keys and the digits of numbers', () => {
  expect(readableText('AVRO', '{"b":["null","long"],"1":9007199254740993}')).toBe(
    '{\n  "b": ["null", "long"],\n  "1": 9007199254740993\n}',
  )
  expect(readableText('JSON', '{broken')).toBe('{broken')
})

test('a diff keeps the common lines', () => {
  const changes = diffLines('a\nb\nc\nd', 'x\nb\nd,\ne').map(({ change, text }) => `${change} ${text}`)
  expect(changes).toEqual(['removed a', 'added x', 'same b', 'removed c', 'same d,', 'added e'])
})

test('distant changes in a long text stay separate, and too many become one replacement', () => {
  const lines = Array.from({ length: 3_000 }, (_, index) => String(index))
  const keptOf = (changed: readonly string[]): number =>
    diffLines(lines.join('\n'), changed.join('\n')).filter(({ change }) => change === 'same').length
  expect(keptOf(lines.with(1, 'a').with(2_998, 'b'))).toBe(2_998)
  expect(keptOf(lines.map((line, index) => (index % 2 === 1 ? 'changed' : line)))).toBe(1)
})

test('a diff contains both texts', async () => {
  const text = fc.array(fc.constantFrom('a', 'b', 'c', '')).map((lines) => lines.join('\n'))
  const check = (before: string, after: string): void => {
    const without = (omitted: string): string =>
      diffLines(before, after)
        .flatMap(({ change, text }) => (change === omitted ? [] : [text]))
        .join('\n')
    expect([without('added'), without('removed')]).toEqual([before, after])
  }
  await fc.assert(fc.property(text, text, check), { seed: 1 })
})
