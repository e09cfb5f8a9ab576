import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { kavkaCommand } from '../support/process/node-process.ts'

const folder = mkdtempSync(join(tmpdir(), 'kavka-unit-'))
afterAll(() => rmSync(folder, { recursive: true }))

function installService(...args: string[]): {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
} {
  return spawnSync(process.execPath, [kavkaCommand, 'install-service', ...args], { encoding: 'utf8' })
}

function fileWith(logDirs: string): string {
  const file = join(folder, 'server.properties')
  writeFileSync(file, `process.roles=broker,controller\nnode.id=1\nlog.dirs=${logDirs}\n`)
  return file
}

/** `deploy/systemd/kavka.service` is the unit file for distribution packages. */
test('the unit in deploy/ matches the installed one', () => {
  const file = fileWith('/var/lib/kavka')
  const packaged = installService(file, '--print')
    .stdout.replace(process.execPath, '/usr/bin/node')
    .replace(kavkaCommand, '/usr/lib/node_modules/kavka/packages/kavka/bin/kavka.cjs')
    .replace(file, '/etc/kavka/server.properties')
  const shipped = readFileSync(fileURLToPath(new URL('../../deploy/systemd/kavka.service', import.meta.url)), 'utf8')
  // A service must be able to read a Node.js or a checkout that is in a home directory.
  const paths = [process.execPath, kavkaCommand, file].flatMap((path) => [path, realpathSync(path)])
  const isAtHome = paths.some((path) => /^\/(home|root|run\/user)\//.test(path))
  expect(packaged).toBe(isAtHome ? shipped.replace('ProtectHome=yes', 'ProtectHome=read-only') : shipped)
})

test.each([
  ['/tmp/kafka-logs', 'which is cleared at boot; use a persistent directory, such as log.dirs=/var/lib/kavka'],
  ['data/node-1', 'which is a relative path'],
])('rejects a data directory in %s', (logDirs, sentence) => {
  expect(installService(fileWith(logDirs), '--print')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(sentence),
  })
})
