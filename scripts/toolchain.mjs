// Bootstraps the toolchain: dependencies (including the pinned Node.js) and the build. Runs on the system Node.js.
import { spawnSync } from 'node:child_process'
import { existsSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = dirname(dirname(fileURLToPath(import.meta.url)))
/** The project's pinned Node.js binary. */
export const node = join(root, 'node_modules', 'node', 'bin', process.platform === 'win32' ? 'node.exe' : 'node')

const stamp = join(root, 'node_modules', '.kavka-installed')

/** Installs dependencies if the lockfile has changed since the last install. */
export function ensureInstalled() {
  const lockfile = join(root, 'package-lock.json')
  if (existsSync(stamp) && existsSync(node) && statSync(stamp).mtimeMs >= statSync(lockfile).mtimeMs) return
  if (existsSync(node) && existsSync(join(root, 'node_modules', '.package-lock.json'))) {
    const installed = statSync(join(root, 'node_modules', '.package-lock.json')).mtimeMs
    if (installed >= statSync(lockfile).mtimeMs) return
  }
  run(process.execPath, [join(root, 'scripts', 'install.mjs')])
  writeFileSync(stamp, '')
}

/** Compiles incrementally and bundles the CLI. `args` are projects (default: all) and options of `tsc -b`. */
export function build(...args) {
  run(node, [join(root, 'scripts', 'build.mjs'), ...args])
}

/** Runs a program with inherited output. If it fails, this process exits with the same code. */
export function run(command, args, options = {}) {
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit', ...options })
  if (error) throw error
  if (status !== 0) process.exit(status ?? 1)
}
