import { allMeasurements } from './measurements/all-measurements.ts'
import { schedule } from './schedule.ts'

const only = (...names: string[]) => allMeasurements.filter(({ name }) => names.includes(name))
const told = (...args: Parameters<typeof schedule>): string[] =>
  schedule(...args).map(
    ({ round, side, nodes, cluster, measurements }) =>
      `${round} ${side} ×${nodes} ${cluster}: ${measurements.map(({ name }) => name).join(' ')}`,
  )

test('sides alternate, and fresh clusters come before warm ones', () => {
  const bothRounds = (lines: (round: number) => string[]): string[] => [1, 2].flatMap(lines)
  expect(told(only('produce-16K', 'failover', 'idle', 'cold-start', 'recovery', 'growth-10'), 2, new Set())).toEqual([
    ...bothRounds((round) => [
      `${round} kafka ×3 fresh: cold-start idle`,
      `${round} kavka ×3 fresh: cold-start idle`,
      `${round} kafka-quick-start ×3 fresh: cold-start idle`,
    ]),
    ...bothRounds((round) => [
      `${round} kafka ×3 fresh: failover`,
      `${round} kavka ×3 fresh: failover`,
      `${round} kafka ×1 fresh: recovery`,
      `${round} kavka ×1 fresh: recovery`,
      `${round} kafka ×3 fresh: growth-10`,
      `${round} kavka ×3 fresh: growth-10`,
    ]),
    '1 kafka ×3 kept: produce-16K',
    '1 kavka ×3 kept: produce-16K',
    '2 kavka ×3 kept: produce-16K',
    '2 kafka ×3 kept: produce-16K',
  ])
})

test('skips completed measurements and unneeded clusters', () => {
  expect(
    told(only('produce-16K', 'consume'), 1, new Set(['1 kafka produce-16K', '1 kavka produce-16K', '1 kavka consume'])),
  ).toEqual(['1 kafka ×3 kept: consume'])
})

test('the idle partitions are created after the last round of the other loads', () => {
  const passes = told(only('produce-beside-idle', 'consume'), 2, new Set()).filter((pass) => pass.includes(' kavka '))
  expect(passes.map((pass) => pass.split(': ')[1])).toEqual([
    'consume',
    'consume',
    'produce-beside-idle',
    'produce-beside-idle',
  ])
})

test('each kind of warm cluster has all its rounds before the next kind starts', () => {
  const passes = told(only('consume', 'limited-1000', 'limited-16K', 'production'), 2, new Set())
  expect(passes.filter((pass) => pass.includes(' kafka '))).toEqual(
    ['consume', 'limited-16K limited-1000', 'production'].flatMap((names) =>
      [1, 2].map((round) => `${round} kafka ×3 kept: ${names}`),
    ),
  )
})
