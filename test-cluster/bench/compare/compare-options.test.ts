import { defaultSizes, effectiveSizes, parseCompareOptions } from './compare-options.ts'
import { allMeasurements } from './measurements/all-measurements.ts'

const parse = (...args: string[]) => parseCompareOptions(args, allMeasurements, 'somewhere')
const names = (...args: string[]): string[] => parse(...args).measurements.map(({ name }) => name)

test('measurement names are unique and usable with --only', () => {
  const all = allMeasurements.map(({ name }) => name)
  expect(new Set(all).size).toBe(all.length)
  for (const name of all) expect(name).toMatch(/^[a-z][A-Za-z0-9-]*$/)
})

test('each profile includes the smaller ones', () => {
  const [quick, published, full] = [names('--quick'), names(), names('--profile', 'full')]
  expect(quick).toEqual([
    'produce-keyed',
    'produce-single',
    'produce-16K',
    'produce-128K',
    'produce-lz4',
    'produce-zstd',
    'produce-sequential',
    'produce-java',
    'consume',
  ])
  expect(published).toEqual([
    ...quick,
    'consume-tls',
    'limited-16K',
    'limited-16K-four',
    'limited-16K-ten',
    'limited-1000',
    'production',
  ])
  expect(full).toEqual(allMeasurements.map(({ name }) => name))
})

test('--only accepts names and prefixes and keeps the table order', () => {
  expect(names('--only', 'restart,growth-10*,consume')).toEqual([
    'consume',
    'restart',
    'growth-10',
    'growth-100',
    'growth-1000',
  ])
  expect(() => names('--only', 'consume,nothing')).toThrow('unknown measurement nothing')
})

test('--tune pairs two builds, and other options override it', () => {
  expect(parse('--tune')).toMatchObject({ action: 'tune', rounds: 5, sizes: { warmUpStepsMax: 4 } })
  expect(() => parse('--tune', '--only', 'restart')).toThrow('--tune cannot run restart')
  expect(parse('--tune', '--only', 'consume', '--seconds', '3')).toMatchObject({
    measurements: [{ name: 'consume' }],
    sizes: { seconds: 3 },
  })
})

test('the latest release runs in pairs, unless --sides selects the alternating sides', () => {
  const paired = (...args: string[]): string[] => parse(...args).paired.map(({ name }) => name)
  const alternates = (...args: string[]): boolean =>
    parse(...args).measurements.some(({ sides }) => sides.includes('kavka-released'))
  const loads = ['produce-keyed', 'produce-single', 'produce-16K', 'produce-128K']
  expect(paired()).toEqual([...loads, 'produce-beside-idle', 'consume', 'idle'])
  expect(paired('--quick')).toEqual([...loads, 'consume'])
  expect(paired('--only', 'consume*')).toEqual(['consume'])
  expect(paired('--sides', 'kavka,kavka-released')).toEqual([])
  expect([alternates('--profile', 'full'), alternates('--sides', 'kavka,kavka-released')]).toEqual([false, true])
})

test('--publish refuses a short run before it measures', () => {
  expect(() => parse('--publish', '--rounds', '4')).toThrow('--publish needs at least 5 rounds')
  expect(() => parse('--publish', '--tune')).toThrow('--publish cannot be combined with --tune')
})

test('rejects invalid values', () => {
  expect(() => parse('--baseline', __dirname)).toThrow('is not a checkout of Kavka')
  expect(() => parse('--rounds', '0')).toThrow('--rounds must be a positive number')
  expect(() => parse('--seconds', 'x')).toThrow('--seconds must be a positive number')
  expect(() => parse('--sides', 'kavka,redpanda')).toThrow('kafka, kafka-quick-start, kavka')
  expect(parse('--sides', 'kavka').sides).toEqual(['kavka'])
  expect(() => parse('--profile', 'all')).toThrow('quick, published, full')
})

test('a resumed comparison keeps its original sizes', () => {
  const began = { ...defaultSizes, megabytes: 10 }
  expect(effectiveSizes({}, null)).toEqual(defaultSizes)
  expect(effectiveSizes({ seconds: 3 }, null)).toEqual({ ...defaultSizes, seconds: 3 })
  expect(effectiveSizes({}, began)).toEqual(began)
  expect(effectiveSizes({ megabytes: 10 }, began)).toEqual(began)
  expect(() => effectiveSizes({ megabytes: 20 }, began)).toThrow('megabytes 10')
})
