import { compact } from './json-text.ts'

test('compacting removes white space outside strings only', () => {
  expect(compact('{\r\n\t"2": "a \\" b", "1": [ 1e400 ]\n}')).toBe('{"2":"a \\" b","1":[1e400]}')
})
