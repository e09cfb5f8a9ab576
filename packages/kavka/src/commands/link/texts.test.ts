import { warningList } from './texts.ts'

test('no warning is omitted', () => {
  const warnings = Array.from({ length: 30 }, (_, index) => `group ${index}`)
  expect(warningList(warnings).trimEnd().split('\n')).toEqual(warnings.map((text) => `Warning: ${text}`))
})
