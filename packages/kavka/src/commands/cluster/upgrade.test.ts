import { upgradeText } from './upgrade.ts'

const roles = ['broker']
const running = { id: 1, roles, version: '0.7.0', isVersionReported: true, formatLevelMax: 5 }
const stopped = { id: 2, roles, version: '0.5', isVersionReported: false, formatLevelMax: 5 }
const finalized = { formatLevel: 5, targetFormatLevel: 5, rollbackTo: null, outdatedNodes: [] }

test('a node that reports no version is not shown as the first release of its format level', () => {
  const text = upgradeText({ ...finalized, nodes: [running, stopped] })
  expect(text).toMatch(/^ *1 +broker +0\.7\.0 +5$/m)
  expect(text).toMatch(/^ *2 +broker +0\.5 or later \(not reported\) +5$/m)
  expect(text).toContain('A rollback is supported only to 0.7.0.')
})

test('an older format level identifies the release', () => {
  const outdated = { ...stopped, version: '0.4', formatLevelMax: 4 }
  const state = { ...finalized, formatLevel: 4, rollbackTo: '0.4', outdatedNodes: [2], nodes: [running, outdated] }
  expect(upgradeText(state)).toMatch(/^ *2 +broker +0\.4 +4$/m)
})
