import { DEPARTED_NAMES_MAX, DepartedNames } from './departed-names.ts'

test('beyond its limit, the set includes every name until it is cleared', () => {
  const names = new DepartedNames()
  for (let index = 0; index < DEPARTED_NAMES_MAX; index++) names.add(`old-${index}`)
  expect([names.mayInclude('old-0'), names.mayInclude('new-0')]).toEqual([true, false])
  names.add('last-0')
  expect([names.mayInclude('old-0'), names.mayInclude('new-0')]).toEqual([true, true])
  names.clear()
  expect(names.mayInclude('old-0')).toBe(false)
})
