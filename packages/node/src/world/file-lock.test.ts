import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lockFile } from './file-lock.ts'

const directory = mkdtempSync(join(tmpdir(), 'file-lock-'))
const path = join(directory, 'file')
const lock = () => lockFile(path) as () => void
afterAll(() => rmSync(directory, { recursive: true }))

test('the lock is exclusive until it is released', () => {
  const unlock = lock()
  expect(lockFile(path)).toBeNull()
  expect(readdirSync(directory)).toEqual(['file'])
  unlock()
  lock()()
})

test('another process holds the lock until it exits', async () => {
  const script = `import { lockFile } from ${JSON.stringify(join(__dirname, 'file-lock.ts'))}
    globalThis.unlock = lockFile(${JSON.stringify(path)}); console.log('locked'); setInterval(() => {}, 1_000)`
  const holder = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  await once(holder.stdout, 'data')
  expect(lockFile(path)).toBeNull()
  holder.kill('SIGKILL')
  await once(holder, 'exit')
  lock()()
})

test('the lock is unavailable if the file cannot be locked at all', () => {
  expect(lockFile(join(directory, 'missing', 'file'))).toBe('unavailable')
})

test('the lock is unavailable if the file is read-only, because two processes could hold it', () => {
  const readOnly = join(directory, 'read-only')
  writeFileSync(readOnly, '', { mode: 0o444 })
  chmodSync(directory, 0o755)
  const script = `import { lockFile } from ${JSON.stringify(join(__dirname, 'file-lock.ts'))}
    if (process.getuid?.() === 0) process.setuid(65534)
    console.log(lockFile(${JSON.stringify(readOnly)}))`
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' })
  expect(stdout.trim()).toBe('unavailable')
})
