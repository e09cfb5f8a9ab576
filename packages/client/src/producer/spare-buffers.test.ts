import { SpareBuffers } from './spare-buffers.ts'

const KIB = 1024

test('hands out a spare buffer once, and only for a batch of a similar size', () => {
  const buffers = new SpareBuffers(1024 * KIB)
  const spare = buffers.take(200 * KIB)
  buffers.giveBack(spare)
  const isSpare = (kib: number): boolean => buffers.take(kib * KIB) === spare
  expect([1, 40, 257, 256, 256].map(isSpare)).toEqual([false, false, false, true, false])
})

test('drops the oldest buffers beyond its limit', () => {
  const buffers = new SpareBuffers(128 * KIB)
  const given = Array.from({ length: 3 }, () => buffers.take(64 * KIB))
  for (const buffer of given) buffers.giveBack(buffer)
  expect(given.map(() => given.indexOf(buffers.take(64 * KIB)))).toEqual([2, 1, -1])
})
