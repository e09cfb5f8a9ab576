import { killBrokers } from '../../scenarios/kill/kill-brokers.ts'

// `npm run scenario -- kill` runs the long version, with fifty kills and a distribution of the write outages.
test('no acknowledged record is lost, duplicated or reordered while random nodes are killed', async () => {
  const seed = Number(process.env['SEED'] ?? Date.now() % 2 ** 31)
  const { verdict } = await killBrokers({ kills: 4, seed })
  expect({ seed, lost: verdict.lost, duplicated: verdict.duplicated, reordered: verdict.reordered }).toEqual({
    seed,
    lost: 0,
    duplicated: 0,
    reordered: 0,
  })
  expect(verdict.acknowledged).toBeGreaterThan(100)
}, 240_000)
