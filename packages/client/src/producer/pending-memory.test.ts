import { PendingMemory } from './pending-memory.ts'

test('only the tick that reaches the limit may exceed it, up to the burst limit', () => {
  let endTick = (): void => {}
  const memory = new PendingMemory({ soon: (callback) => (endTick = callback) }, { bytesMax: 1e6, burstBytesMax: 3e6 })
  const accepts = (): boolean => typeof memory.reserve(1, 1e6) === 'number'
  expect([accepts(), accepts(), accepts(), accepts()]).toEqual([true, true, true, false])
  endTick()
  memory.release(2e6)
  expect(accepts()).toBe(false)
  memory.release(1e6)
  expect(accepts()).toBe(true)
})
