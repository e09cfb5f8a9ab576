import { execFileSync } from 'node:child_process'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { restrictDirectory } from './file-modes.ts'

const NOBODY = 65534
let directory: string
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'file-modes-'))))
afterEach(() => rmSync(directory, { recursive: true }))

const modeOf = (name: string): string => (statSync(join(directory, name)).mode & 0o7777).toString(8)

/** A process of its own can change its umask and its user. */
function run(statements: string): void {
  const script = `import { nodeFileSystem as fs } from ${JSON.stringify(join(__dirname, 'node-file-system.ts'))}
    ${statements}`
  execFileSync(process.execPath, ['--input-type=module', '--eval', script], { cwd: directory })
}

test.each([
  ['000', '770', '660'],
  ['022', '750', '640'],
  ['077', '700', '600'],
])('under umask %s, directories have mode %s and files %s', (umask, ofDirectory, ofFile) => {
  run(`process.umask(0o${umask}); fs.makeDirectory('a/b'); fs.createDirectory('c')
    fs.writeFile('d', ''); fs.open('e', 'create').close()`)
  expect(['a', 'a/b', 'c', 'd', 'e'].map(modeOf)).toEqual([ofDirectory, ofDirectory, ofDirectory, ofFile, ofFile])
})

test.each([
  ['755', '750'],
  ['2775', '2770'],
  ['700', '700'],
  ['1777', '1777'],
])('an existing directory with mode %s gets mode %s', async (before, after) => {
  chmodSync(directory, Number.parseInt(before, 8))
  await restrictDirectory(directory)
  expect(modeOf('.')).toBe(after)
})

test.each([
  ['log-1', ['750', '755', '755']],
  ['www', ['755', '750', '755']],
])('a directory with the entries log-0 and %s, and its entries, get the modes %j', async (other, modes) => {
  const names = ['.', 'log-0', other]
  for (const name of names) {
    mkdirSync(join(directory, name), { recursive: true })
    chmodSync(join(directory, name), 0o755)
  }
  await restrictDirectory(directory, /^log-/)
  expect(names.map(modeOf)).toEqual(modes)
})

test('a missing directory is no error', async () => {
  await expect(restrictDirectory(join(directory, 'missing'))).resolves.toBeUndefined()
})

test('no log stays open on a volume with fsGroup', () => {
  // Only root can give the volume and the log different owners.
  const isRoot = process.getuid!() === 0
  mkdirSync(join(directory, 'log'))
  if (isRoot) {
    chownSync(directory, 0, NOBODY)
    chownSync(join(directory, 'log'), NOBODY, NOBODY)
  }
  for (const name of ['.', 'log']) chmodSync(join(directory, name), 0o2775)
  run(`${isRoot ? `process.setgid(${NOBODY}); process.setuid(${NOBODY});` : ''} await fs.restrictDirectory('.')`)
  expect(['.', 'log'].map(modeOf)).toEqual(isRoot ? ['2775', '2770'] : ['2770', '2775'])
})
