import { defaultSizes, effectiveSizes, parseCompareOptions } from './compare-options.ts'
import { allMeasurements } from './measurements/all-measurements.ts'

const parse = (...args: string[]) => parseCompareOptions(args, allMeasurements, 'somewhere')
const names = (...args: string[]): string[] => parse(...args).measurements.map(({ name }) => name)

test('measurement names are unique and usable with --only', () => {
  const all = allMeasurements.map(({ name }) => name)
  expect(new Set(all).size).toBe(all.length)
  for (const name of all) expect(name).toMatch(/^[a-z][A-Za-z0-9-]*$/)
})

test('quick is a subset of full, and full is a subset of matrix', () => {
  const [quick, full, matrix] = [names('--quick'), names(), names('--profile', 'matrix')]
  expect(matrix.slice(0, 4)).toEqual(['limited-1000', 'limited-10000', 'limited-production', 'produce'])
  expect(quick).toEqual([
    'produce',
    'produce-sync',
    'consume',
    'end-to-end',
    'end-to-end-1000',
    'end-to-end-10000',
    'idle',
    'cold-start',
    'failover',
  ])
  expect(full).toEqual(expect.arrayContaining(quick))
  expect(matrix).toEqual(allMeasurements.map(({ name }) => name))
  expect(full).toEqual(expect.arrayContaining(['produce-p60', 'growth-5000', 'connections-2000', 'recovery']))
  expect(full).not.toContain('produce-100B-acks1-zstd')
  expect(matrix).toContain('produce-100B-acks1-zstd')
})

test('--only accepts names and prefixes and keeps the table order', () => {
  expect(names('--only', 'restart,growth-*,produce')).toEqual([
    'produce',
    'restart',
    'growth-10',
    'growth-100',
    'growth-1000',
    'growth-5000',
  ])
  expect(names('--only', 'produce-sync*')).not.toContain('produce-sync-zstd')
  expect(names('--only', 'produce-sync*', '--profile', 'matrix')).toContain('produce-sync-zstd')
  expect(names('--only', 'produce-sync-zstd')).toEqual(['produce-sync-zstd'])
  expect(() => names('--only', 'produce,nothing')).toThrow('unknown measurement nothing')
})

test('sizes can be given in megabytes or in 1 KiB records', () => {
  expect(parse('--megabytes', '50').sizes).toEqual({ megabytes: 50 })
  expect(parse('--records', '1000').sizes).toEqual({ megabytes: 1.024 })
  expect(() => parse('--records', '1', '--megabytes', '1')).toThrow('mutually exclusive')
  expect(() => parse('--rounds', '0')).toThrow('--rounds must be a positive number')
  expect(() => parse('--seconds', 'x')).toThrow('--seconds must be a positive number')
  expect(() => parse('--sides', 'kavka,redpanda')).toThrow('kafka, kafka-quick-start, kavka')
  expect(parse('--sides', 'kavka').sides).toEqual(['kavka'])
  expect(() => parse('--profile', 'all')).toThrow('quick, full, matrix')
})

test('a resumed comparison keeps its original sizes', () => {
  const began = { ...defaultSizes, megabytes: 10 }
  expect(effectiveSizes({}, null)).toEqual(defaultSizes)
  expect(effectiveSizes({ seconds: 3 }, null)).toEqual({ ...defaultSizes, seconds: 3 })
  expect(effectiveSizes({}, began)).toEqual(began)
  expect(effectiveSizes({ megabytes: 10 }, began)).toEqual(began)
  expect(() => effectiveSizes({ megabytes: 20 }, began)).toThrow('megabytes 10')
})
