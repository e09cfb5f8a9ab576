import { APP_DEFAULTS, appOptionsOf, repeatArguments } from './app-flags.ts'
import type { AppFlags } from './app-flags.ts'

test.each<[Partial<AppFlags>, string]>([
  [{ input: 'orders' }, '--input needs --output or --check'],
  [{ input: 'orders', output: ['orders'] }, 'must be different topics'],
  [{ input: 'orders', check: 'true', record: '{}' }, '--record must contain {id}'],
  [{ check: 'true' }, 'need --input'],
  [{ output: ['./report'] }, "invalid topic './report'"],
  [{ port: '65534' }, '--port must be at most 65533'],
  [{ experiment: ['kill'] }, "unknown experiment 'kill'; use kill-after-commit"],
])('rejects %j', (flags, message) => {
  expect(() => appOptionsOf(['worker'], { ...APP_DEFAULTS, ...flags })).toThrow(message)
})

test('the malformed record is optional', () => {
  expect(appOptionsOf(['worker'], APP_DEFAULTS).experiments).not.toContain('malformed-record')
  expect(appOptionsOf(['worker'], { ...APP_DEFAULTS, experiment: ['all'] }).experiments).toContain('malformed-record')
})

test('the repeat command keeps the flags, quotes them and selects one experiment', () => {
  const flags = { ...APP_DEFAULTS, input: 'a', output: ['b', 'c'], check: "echo 'x'", experiment: ['all'] }
  expect(repeatArguments(['php', 'my worker.php'], flags, 'kill-leader')).toBe(
    String.raw`--input a --output b --output c --check 'echo '\''x'\''' --experiment kill-leader -- php 'my worker.php'`,
  )
})
