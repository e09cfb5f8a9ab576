import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { findIoController } from './io-controller.ts'

const limit = { iops: 30, bytesPerSecond: 500 }
const RULE = 'blkio.throttle.write_iops_device'
let root: string
const read = (path: string): string => readFileSync(join(root, path), 'utf8')

function controllerWith(files: Readonly<Record<string, string>>) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), content)
  }
  return findIoController(root, join(root, 'membership'))
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kavka-cgroup-'))
})

afterEach(() => rmSync(root, { recursive: true }))

test.each([
  ['/', 'includes background writeback'],
  ['/user', 'excludes background writeback'],
])('with cgroup v1, a rule in the group %s %s and is removed again', (group, coverage) => {
  const controller = controllerWith({
    membership: `8:pids:/other\n7:blkio:${group}\n`,
    'blkio/release_agent': '',
    [`blkio/${RULE}`]: '',
    [`blkio/user/${RULE}`]: '',
  })!
  const rules = (): string[] => [RULE, 'blkio.throttle.read_bps_device'].map((name) => read(`blkio${group}/${name}`))
  expect(controller.coverage).toContain(coverage)
  const throttle = controller.throttle('7:3', limit)
  expect(rules()).toEqual(['7:3 30', '7:3 500'])
  throttle.remove()
  expect(rules()).toEqual(['7:3 0', '7:3 0'])
})

test('with cgroup v2, the node joins a group that limits its device', () => {
  controllerWith({ 'cgroup.subtree_control': 'cpu io memory\n' })!.throttle('7:3', limit).addProcess(42)
  expect(read('kavka-bench-7-3/io.max')).toBe('7:3 riops=30 wiops=30 rbps=500 wbps=500')
  expect(read('kavka-bench-7-3/cgroup.procs')).toBe('42')
})

test('finds nothing if the I/O controller is not enabled', () => {
  expect(controllerWith({ 'cgroup.subtree_control': 'cpu memory\n' })).toBeNull()
})
