/**
 * `SPACE_SWEEP=all` takes every write with every remedy, which takes hours. `SPACE_CASE=PATTERN` selects cases by the
 * name that a failure prints.
 */
import { sweep } from './sweep.ts'

const isExhaustive = process.env['SPACE_SWEEP'] === 'all'
const only = new RegExp(process.env['SPACE_CASE'] ?? '')
const TEST_MS_MAX = isExhaustive ? 86_400_000 : 600_000

describe.each([
  ['the disk of one node', 1, 'all'],
  ['one of three disks', 3, 'one'],
  ['each of three disks', 3, 'all'],
] as const)('%s', (_, nodeCount, disks) => {
  test.each(['bytes', 'inodes'] as const)(
    'can run out of %s at any write',
    async (resource) => {
      const { passed, failures, fullCount } = await sweep({ nodeCount, disks, resource, isExhaustive, only })
      if (failures.length > 0)
        throw new Error(`${failures.length} cases failed, and ${passed.length} passed:\n\n${failures.join('\n\n')}`)
      expect(fullCount).toBeGreaterThan(passed.length / 2)
    },
    TEST_MS_MAX,
  )
})
