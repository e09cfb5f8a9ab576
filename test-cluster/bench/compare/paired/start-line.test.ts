import { StartLine } from './start-line.ts'

test('a load starts when both sides have arrived', () => {
  const line = new StartLine(['a', 'b'])
  expect([line.arrive('a', 0), line.arrive('b', 0), line.arrive('b', 0)]).toEqual([[], ['a', 'b'], []])
})

test('a side that is one measurement ahead waits until the other has caught up', () => {
  const line = new StartLine(['a', 'b'])
  expect([line.arrive('a', 1), line.arrive('b', 0), line.arrive('b', 1)]).toEqual([[], ['b'], ['a', 'b']])
})

test('no side waits for one that has exited', () => {
  const line = new StartLine(['a', 'b'])
  expect([line.arrive('a', 0), line.leave('b'), line.arrive('a', 0)]).toEqual([[], ['a'], ['a']])
})
