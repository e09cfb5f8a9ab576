import { linkFinding } from '@kavka/protocol'
import type { LinkCutover } from '@kavka/protocol'
import { cutoverText } from './cutover.ts'

const PROMOTED = { partition: 0, isWritable: true, cutOffset: 5, missingRecords: 0, lagMs: 0, abortedTransactions: 0 }

const textOf = (partitions: LinkCutover['partitions']): string =>
  cutoverText('promote', 'old', { findings: [], obstacles: [], warnings: [], partitions }, { wait: '30s' })

test('a complete promotion ends with its scope', () => {
  expect(textOf([{ ...PROMOTED, topic: 'audit' }])).toMatch(/1 topic with 1 partition\. All of them are writable\.\n$/)
})

test('a promotion ends with the late records of an earlier one, and does not count its topic', () => {
  const text = textOf([
    { ...PROMOTED, topic: 'audit' },
    { ...PROMOTED, topic: 'orders', missingRecords: 2, hadEarlierCutover: true },
  ])
  expect(text).toContain('Promoted 1 topic with 1 partition.')
  expect(text).toMatch(/The copy is incomplete: the source has 2 records more\. See the findings\.\n$/)
})

test('a promotion says at its end that it could not check for late records', () => {
  const cutover = { findings: [], obstacles: [], warnings: [], partitions: [], hasUncheckedPartitions: true } as const
  expect(cutoverText('promote', 'old', cutover, { wait: '30s' })).toMatch(/may have records that were not copied.*\n$/)
})

test('a refusal shows the codes, and offers --accept only for those that allow it', () => {
  const findings = [linkFinding('group-active', 'groups', 'A group runs'), linkFinding('copy-behind', 'topics', 'Lag')]
  const cutover = { findings, obstacles: ['A group runs', 'Lag'], warnings: [], partitions: [] }
  const text = cutoverText('promote', 'old', cutover, { wait: '30s' })
  expect(text).toContain('- warning group-active: A group runs\n')
  expect(text).toMatch(/You must resolve copy-behind\. To take the risk of the others, add --accept group-active\.\n$/)
})

test('a refusal that --accept can override completely says so', () => {
  const findings = [linkFinding('group-active', 'groups', 'A group runs')]
  const cutover = { findings, obstacles: ['A group runs'], warnings: [], partitions: [] }
  expect(cutoverText('promote', 'old', cutover, { wait: '30s' })).toMatch(/its cause, add --accept group-active\.\n$/)
})

test.each(['partition-stopped', 'copy-differs'] as const)('a refusal for %s says where the choices are', (code) => {
  const findings = [linkFinding(code, 'topics', 'A stop')]
  const cutover = { findings, obstacles: ['A stop'], warnings: [], partitions: [] }
  expect(cutoverText('promote', 'old', cutover, { wait: '30s', profile: 'new' })).toMatch(
    /Nothing was changed\.\nList the choices for the stopped partitions with: kavka link status old --profile new\n$/,
  )
})
