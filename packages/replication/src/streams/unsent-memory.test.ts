import { UnsentMemory } from './unsent-memory.ts'

test.each([
  [301, []],
  [201, []],
  [200, ['first']],
  [1, ['first']],
  [0, ['first', 'last']],
])('with %i unsent bytes, the released reads are %j', (unsentBytes, expected) => {
  const released: string[] = []
  const unsent = new UnsentMemory()
  unsent.add(100, { giveBack: () => released.push('first') })
  unsent.add(100, undefined)
  unsent.add(100, { giveBack: () => released.push('last') })
  unsent.release(unsentBytes)
  unsent.release(unsentBytes)
  expect(released).toEqual(expected)
})
