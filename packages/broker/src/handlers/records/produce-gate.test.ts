import { setImmediate as tick } from 'node:timers/promises'
import { ProduceGate } from './produce-gate.ts'

test.each([0, 1, 2])('a wait in stage %i holds back later requests of that connection only', async (waiting) => {
  const gate = new ProduceGate()
  const passed: string[] = []
  const waits = new Map(['a', 'b'].map((name) => [name, Promise.withResolvers<void>()]))
  const stages = [
    ...[0, 1, 2].map((stage) => (name: string) => (stage === waiting ? waits.get(name)?.promise : undefined)),
    (name: string) => void passed.push(name),
  ]
  const outcomes = Promise.allSettled(['a', 'b', 'c'].map(async (name) => gate.pass('one', name, stages)))
  expect(gate.pass('two', 'other', stages)).toBeNull()
  waits.get('a')!.resolve()
  await tick()
  const late = gate.pass('one', 'd', stages)
  expect(passed).toEqual(['other', 'a'])
  waits.get('b')!.reject(new Error('The thread failed'))
  await late
  expect(passed).toEqual(['other', 'a', 'c', 'd'])
  expect((await outcomes).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
  expect(gate.pass('one', 'e', stages)).toBeNull()
})
