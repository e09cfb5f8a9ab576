import { systemScheduler } from '@kavka/kernel'
import { ConsumptionMeter, MEBIBYTE, ratesOf } from './rates.ts'

test('reports each interval once, and keeps the totals', () => {
  const clock = jest.spyOn(systemScheduler, 'wallMs').mockReturnValue(1_000)
  const meter = new ConsumptionMeter(500)
  const record = { key: null, value: Buffer.alloc(MEBIBYTE) }
  expect(meter.add([record])).toBeNull()
  clock.mockReturnValue(1_500)
  const interval = meter.add([record])!
  expect(interval).toEqual({ records: 2, bytes: 2 * MEBIBYTE, startMs: 1_000, endMs: 1_500 })
  expect(ratesOf(interval)).toEqual(['4.0000', '4.0000'])
  clock.mockReturnValue(2_500)
  expect(meter.add([record])).toEqual({ records: 1, bytes: MEBIBYTE, startMs: 1_500, endMs: 2_500 })
  expect(meter.records).toBe(3)
})

test('prints the rates of an empty period as Java does', () => {
  expect(ratesOf({ records: 1, bytes: 0, startMs: 5, endMs: 5 })).toEqual(['NaN', 'Infinity'])
})
