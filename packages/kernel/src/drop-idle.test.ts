import { dropIdle } from './drop-idle.ts'

test('a map with short-lived entries stays small and keeps the entry that is in use', () => {
  const map = new Map([['busy', false]])
  for (let index = 0; index < 100; index++) {
    dropIdle(map, (isIdle) => isIdle)
    map.set(`idle-${index}`, true)
  }
  expect([...map.keys()]).toEqual(['busy', 'idle-99'])
})
