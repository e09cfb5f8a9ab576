// Bootstraps the toolchain: checks the version of Node.js, installs the dependencies, and builds.
import { spawnSync } from 'node:child_process'
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { exitIfTooOld } from '../packages/kavka/bin/node-version.cjs'

exitIfTooOld()

export const root = join(import.meta.dirname, '..')
/** npm writes this file at the end of an install. */
export const installStamp = join(root, 'node_modules', '.package-lock.json')

const modifiedMs = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Installs dependencies if the lockfile is newer than the last install, or if that install omitted the compiler. */
export function ensureInstalled() {
  const isCurrent = modifiedMs(installStamp) >= modifiedMs(join(root, 'package-lock.json'))
  if (!isCurrent || !existsSync(join(root, 'node_modules', 'typescript'))) runNode('scripts/install.mjs')
}

/** Compiles incrementally and bundles the CLI. `args` are projects (default: all) and options of `tsc -b`. */
export function build(...args) {
  runNode('scripts/build.mjs', ...args)
}

/** Runs Node.js in the checkout, with inherited output. If it fails, this process exits with the same code. */
export function runNode(...args) {
  const { status, error } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' })
  if (error) throw error
  if (status !== 0) process.exit(status ?? 1)
}
