import { pythonText } from './python-text.ts'

test.each([
  [null, 'None'],
  [-1, '-1'],
  ['é', "'é'"],
  ["it's", '"it\'s"'],
  ['both \' and "', "'both \\' and \"'"],
  [Buffer.from([0, 9, 10, 65, 92, 127, 128, 255]), "b'\\x00\\t\\nA\\\\\\x7f\\x80\\xff'"],
  [[1, 'a'], "[1, 'a']"],
  [{ tuple: [1] }, '(1,)'],
  [{ tuple: [1, null] }, '(1, None)'],
])('%j', (value, text) => {
  expect(pythonText(value)).toBe(text)
})
