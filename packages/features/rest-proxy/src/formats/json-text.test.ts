import { compact, membersOf, partsOf } from './json-text.ts'

test('members keep their exact text, and the last duplicate wins as in JSON.parse', () => {
  const members = membersOf(' { "a": 1, "b\\"": [9223372036854775807, {"c": "},:\\\\"}], "\\u0061" : 1.10 } ')
  expect([...members]).toEqual([
    ['a', '1.10'],
    ['b"', '[9223372036854775807, {"c": "},:\\\\"}]'],
  ])
})

test('an array is cut into its elements', () => {
  expect(partsOf('[ ]')).toEqual([])
  expect(partsOf('[[1,2],"",{"a":[]}\n,null]')).toEqual(['[1,2]', '""', '{"a":[]}', 'null'])
})

test('compacting removes white space outside strings only', () => {
  expect(compact('{\r\n\t"2": "a \\" b", "1": [ 1e400 ]\n}')).toBe('{"2":"a \\" b","1":[1e400]}')
})
