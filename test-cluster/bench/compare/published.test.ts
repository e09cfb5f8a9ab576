import { join } from 'node:path'
import { parseCompareOptions } from './compare-options.ts'
import { allMeasurements } from './measurements/all-measurements.ts'
import { commitProblem } from './published.ts'
import { schedule } from './schedule.ts'

const parse = (...args: string[]) => parseCompareOptions(args, allMeasurements, 'somewhere')

test('--publish measures three rounds, the production load twice and the recovery once', () => {
  const { action, measurements, rounds } = parse('--publish')
  const names = schedule(measurements, rounds, new Set())
    .filter(({ side }) => side === 'kavka')
    .flatMap((pass) => pass.measurements.map(({ name }) => name))
  const countOf = (name: string): number => names.filter((one) => one === name).length
  expect([action, ...['produce', 'consume-cold', 'recovery'].map(countOf)]).toEqual(['publish', 3, 3, 1])
  expect(['production', 'transactions', 'transactions-sync'].map(countOf)).toEqual([2, 3, 3])
  expect(() => parse('--publish', '--only', 'produce')).toThrow('--publish cannot be combined with --only')
})

test('only the results of one clean commit are published', () => {
  expect(commitProblem(['abc', 'abc'])).toBeNull()
  expect(commitProblem(['abc', 'def'])).toContain('several commits (abc, def)')
  expect(commitProblem(['abc-dirty'])).toContain('uncommitted changes')
})

test('--headline runs the baseline only in the warm rows and accepts a selection', () => {
  const checkout = join(__dirname, '../../..')
  const { measurements, rounds } = parse('--headline', '--publish', '--baseline', checkout)
  const passes = schedule(measurements, rounds, new Set())
  expect(passes[0]).toMatchObject({ side: 'kafka', hasLimitedDisk: true })
  expect(passes.filter(({ side }) => side === 'kavka-released').map(({ cluster }) => cluster)).toEqual(['kept'])
  expect(parse('--headline', '--publish', '--only', 'limited-1000', '--sides', 'kavka', '--rounds', '2')).toMatchObject(
    { section: 'headline', measurements: [{ name: 'limited-1000' }], sides: ['kavka'], rounds: 2 },
  )
  expect(() => parse('--baseline', __dirname)).toThrow('is not a checkout of Kavka')
})
