import { highestRate } from './highest-rate.ts'

test.each([170, 999, 1000, 13_000])('finds a limit of %d within 9 percent', async (limit) => {
  const found = await highestRate(1000, async (rate) => rate <= limit)
  expect(found).toBeLessThanOrEqual(limit)
  expect(found).toBeGreaterThan(limit * 0.91)
})

test('one failed attempt does not lower the result', async () => {
  let attempts = 0
  expect(await highestRate(1000, async (rate) => ++attempts !== 2 && rate <= 4000)).toBe(4000)
})

test('has no result if no rate is sustained', async () => {
  await expect(highestRate(3200, async () => false)).resolves.toBeNull()
})
