import { canonicalJsonOf } from './line-reader.ts'

test('spellings of a JSON value have one canonical text, which keeps long numbers', () => {
  const text = '{"a":[{"x":1,"y":"é"}],"id":9007199254740993}'
  expect(canonicalJsonOf('{"id": 9007199254740993, "a": [{"y": "\\u00e9", "x": 1}]}')).toBe(text)
})
