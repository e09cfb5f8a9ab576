// Bootstraps the toolchain: dependencies (including the pinned Node.js) and the build. Runs on the system Node.js.
import { spawnSync } from 'node:child_process'
import { statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { noUsableNodeError, versionError, whyNodeCannotRun } from '../packages/kavka/bin/suitable-node.cjs'

export const root = dirname(dirname(fileURLToPath(import.meta.url)))
export const pinnedNode = join(root, 'node_modules', 'node', 'bin', process.platform === 'win32' ? 'node.exe' : 'node')
/** The Node.js that runs Kavka and its tests. `ensureInstalled` and `build` choose it. */
export let node = null

const stamp = join(root, 'node_modules', '.kavka-installed')
const modifiedMs = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Installs dependencies if the lockfile has changed since the last install. */
export function ensureInstalled() {
  // npm's own stamp counts only with the pinned Node.js, which `--omit=dev` and `--ignore-scripts` leave out.
  const byNpmMs = modifiedMs(pinnedNode) > 0 ? modifiedMs(join(root, 'node_modules', '.package-lock.json')) : 0
  if (Math.max(modifiedMs(stamp), byNpmMs) < modifiedMs(join(root, 'package-lock.json'))) {
    run(process.execPath, [join(root, 'scripts', 'install.mjs')])
    writeFileSync(stamp, '')
  }
  node ??= chooseNode()
}

function chooseNode() {
  const reason = process.execPath === pinnedNode ? null : whyNodeCannotRun(pinnedNode)
  if (reason === null) return pinnedNode
  if (versionError !== null) {
    console.error(noUsableNodeError(pinnedNode, reason))
    process.exit(1)
  }
  console.error(`Using the system's Node.js ${process.versions.node}, because the pinned one cannot run: ${reason}`)
  // Before 22.18, Node.js runs TypeScript files only with this option.
  if (!process.features.typescript)
    process.env.NODE_OPTIONS = `--experimental-strip-types --disable-warning=ExperimentalWarning ${process.env.NODE_OPTIONS ?? ''}`
  return process.execPath
}

/** Compiles incrementally and bundles the CLI. `args` are projects (default: all) and options of `tsc -b`. */
export function build(...args) {
  node ??= chooseNode()
  run(node, [join(root, 'scripts', 'build.mjs'), ...args])
}

/** Runs a program with inherited output. If it fails, this process exits with the same code. */
export function run(command, args, options = {}) {
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit', ...options })
  if (error) throw error
  if (status !== 0) process.exit(status ?? 1)
}
