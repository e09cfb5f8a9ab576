/** Host operations for installing a service: users, directories and systemd. */
import { spawnSync } from 'node:child_process'
import { existsSync, realpathSync, statSync } from 'node:fs'
import { dirname, isAbsolute } from 'node:path'
import { makeDirectory } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'
import { parseEnvironmentFile } from './service-paths.ts'
import { mountUnitsOf } from './service-unit.ts'

export interface ServiceUser {
  readonly uid: number
  readonly gid: number
}

/** Returns null if this process can manage services. */
export function systemdProblem(): string | null {
  if (process.getuid?.() !== 0)
    return 'installing a service requires root: use sudo, or use --print to show the unit file'
  if (!existsSync('/run/systemd/system'))
    return 'systemd is not running on this host; use --print to show the unit file'
  return null
}

/** Creates a system user without a login shell, unless the user exists. */
export function ensureUser(name: string): ServiceUser {
  const known = userNamed(name)
  if (known !== null) return known
  run(
    'useradd',
    '--system',
    '--user-group',
    '--no-create-home',
    '--home-dir',
    '/nonexistent',
    '--shell',
    '/usr/sbin/nologin',
    name,
  )
  return userNamed(name)!
}

export function userNamed(name: string): ServiceUser | null {
  const { status, stdout } = spawnSync('getent', ['passwd', name], { encoding: 'utf8' })
  if (status !== 0) return null
  const [, , uid, gid] = stdout.split(':')
  return { uid: Number(uid), gid: Number(gid) }
}

/** A failed disk causes only a warning, because the node serves from its other disks. */
export function giveDirectories(paths: readonly string[], user: ServiceUser): void {
  const problems: string[] = []
  for (const path of paths) {
    try {
      const unmounted = unmountedDiskProblem(path)
      if (unmounted !== null) throw new Error(unmounted)
      giveDirectory(path, user)
    } catch (error) {
      problems.push(`kavka: cannot prepare the data directory ${path}: ${(error as Error).message}`)
    }
  }
  if (problems.length === paths.length) throw new UsageError(problems.join('\n'))
  for (const problem of problems) process.stderr.write(`${problem}\n`)
}

/** An existing bucket keeps its owner, because the nodes on other hosts may have other user IDs. */
export function prepareBucket(path: string, name: string, user: ServiceUser): void {
  const unmounted = unmountedDiskProblem(path)
  if (unmounted !== null) throw new UsageError(`kavka: cannot prepare ${path} (kavka.bucket.url): ${unmounted}`)
  if (!existsSync(path)) giveDirectory(path, user)
  if (!canAccess(name, user, path, 'W_OK'))
    throw new UsageError(
      `kavka: user ${name} cannot write to ${path} (kavka.bucket.url); give the service user of every host write access to it`,
    )
}

/**
 * Returns an error message if the path is on a disk that systemd knows, as from /etc/fstab, but has not mounted. A
 * directory on its mount point would let the node start empty, and the disk would hide the new records when it returns.
 */
function unmountedDiskProblem(path: string): string | null {
  // The trailing dot also triggers an automount of the path itself.
  for (const unit of mountUnitsOf(existsSync(`${path}/.`) ? realpathSync(path) : path)) {
    const args = ['show', '--property=LoadState,ActiveState,Where', '--', unit]
    const { status, stdout } = spawnSync('systemctl', args, { encoding: 'utf8' })
    // A very long path has no valid unit name.
    if (status !== 0) continue
    const { LoadState, ActiveState, Where } = parseEnvironmentFile(stdout)
    if (LoadState === 'loaded' && ActiveState !== 'active')
      return `no disk is mounted at ${Where}; mount it, and repeat the command`
  }
  return null
}

/** Creates the directory. If another user owns it, changes the owner recursively. */
function giveDirectory(path: string, { uid, gid }: ServiceUser): void {
  // New parents belong to root, and the user must be able to enter them.
  makeDirectory(dirname(path), 0o755)
  makeDirectory(path, 0o750)
  if (statSync(path).uid !== uid) run('chown', '-R', `${uid}:${gid}`, path)
}

export interface NeededFiles {
  readonly nodeProgram: string
  readonly kavkaProgram: string
  readonly propertiesFile: string
  readonly readFiles: readonly string[]
}

/**
 * Checks that the service user can run Kavka and read its settings. This often fails for files in a home directory. An
 * error at this point is easier to find than an error in the systemd journal.
 */
export function checkReach(
  name: string,
  { uid, gid }: ServiceUser,
  { nodeProgram, kavkaProgram, propertiesFile, readFiles }: NeededFiles,
): void {
  if (spawnSync(nodeProgram, [kavkaProgram, '--version'], { uid, gid, cwd: '/', env: {} }).status !== 0) {
    throw new UsageError(
      `kavka: user ${name} cannot run ${nodeProgram} ${kavkaProgram}: install Node.js and kavka in a world-readable location, or choose another --user`,
    )
  }
  // A missing file may appear when the service starts, as with systemd's LoadCredential.
  for (const file of [propertiesFile, ...readFiles].filter((one) => existsSync(one))) {
    if (!isAbsolute(file)) throw new UsageError(`kavka: ${file} is a relative path; a service needs an absolute path`)
    if (/^(\/var)?\/tmp\//.test(file))
      throw new UsageError(
        `kavka: the service cannot read ${file}, because it has private temporary directories; move the file to /etc/kavka`,
      )
    if (!canAccess(name, { uid, gid }, file, 'R_OK'))
      throw new UsageError(
        `kavka: user ${name} cannot read ${file}; let the user enter its directory, and run: sudo chgrp ${name} ${file} && sudo chmod g+r ${file}`,
      )
  }
}

/** Like the service, the check has the user's supplementary groups, such as ssl-cert. */
function canAccess(name: string, { uid, gid }: ServiceUser, path: string, mode: 'R_OK' | 'W_OK'): boolean {
  const script = `process.initgroups(process.argv[1], ${gid}); process.setgid(${gid}); process.setuid(${uid})
    fs.accessSync(process.argv[2], fs.constants.${mode})`
  return spawnSync(process.execPath, ['-e', script, name, path], { cwd: '/', env: {} }).status === 0
}

export function systemctl(...args: string[]): void {
  run('systemctl', ...args)
}

function run(command: string, ...args: string[]): void {
  const { status, stderr, error } = spawnSync(command, args, { encoding: 'utf8' })
  if (status !== 0) throw new UsageError(`kavka: ${command} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`)
}
