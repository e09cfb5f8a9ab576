import { existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { giveDirectories, prepareBucket } from './service-host.ts'

const user = userInfo()
let root: string
let disk: string

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'kavka-service-')))
  disk = join(root, 'disk')
  mkdirSync(disk)
})
afterEach(() => rmSync(root, { recursive: true }))

/** Replaces `systemctl show`. Only `disk` has a mount unit. */
function setDiskState(state: string): void {
  jest.spyOn(process.getBuiltinModule('node:child_process'), 'spawnSync').mockImplementation((_, args) => {
    const stdout = (args as string[]).at(-1)!.endsWith('-disk.mount')
      ? `Where=${disk}\nLoadState=loaded\nActiveState=${state}\n`
      : 'LoadState=not-found\nActiveState=inactive\n'
    return { pid: 0, output: [], stdout, stderr: '', status: 0, signal: null }
  })
}

test.each(['inactive', 'activating', 'failed'])('creates nothing on the mount point of a disk that is %s', (state) => {
  setDiskState(state)
  symlinkSync(disk, join(root, 'link'))
  const problem = `no disk is mounted at ${disk}`
  for (const path of [join(disk, 'kavka'), disk, join(root, 'link')])
    expect(() => giveDirectories([path], user)).toThrow(problem)
  expect(() => prepareBucket(join(disk, 'bucket'), user.username, user)).toThrow(problem)
  expect(readdirSync(disk)).toEqual([])
})

test('an unmounted disk causes only a warning if another data directory remains', () => {
  setDiskState('failed')
  const warnings = jest.spyOn(process.stderr, 'write').mockReturnValue(true)
  giveDirectories([join(root, 'first'), join(disk, 'kavka')], user)
  expect([existsSync(join(root, 'first')), readdirSync(disk)]).toEqual([true, []])
  expect(warnings).toHaveBeenCalledWith(expect.stringContaining(`no disk is mounted at ${disk}`))
})

test('creates the data directory on a mounted disk', () => {
  setDiskState('active')
  giveDirectories([join(disk, 'kavka')], user)
  expect(readdirSync(disk)).toEqual(['kavka'])
})
