import { SlidingMean } from './sliding-mean.ts'

test('the mean, the maximum and the count cover only the retained windows', () => {
  const times = new SlidingMean({ windowsMax: 30, windowMs: 1_000 })
  const at = (nowMs: number): number[] => [times.sum.max(nowMs), times.value(nowMs), times.count.total(nowMs)]
  for (const value of [20, 10]) times.record(value, 0)
  times.record(3, 20_000)
  expect(at(20_000)).toEqual([20, 11, 3])
  expect(at(30_000)).toEqual([3, 3, 1])
  expect(at(50_000)).toEqual([0, 0, 0])
})
