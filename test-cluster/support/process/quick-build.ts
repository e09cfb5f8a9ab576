/**
 * Builds the latest release in seconds, where an install and the compiler take more than a minute. The build borrows
 * this checkout's dependencies, only strips the types, and then runs the release's own bundler.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { transformSync } from '@swc/core'
import { commandIn, extract, LATEST_RELEASE, repository } from './released-build.ts'

type Locked = Readonly<Record<string, { readonly version?: string; readonly link?: true; readonly resolved?: string }>>

const COMPILER = { parser: { syntax: 'typescript' }, target: 'es2024', rewriteRelativeImportExtensions: true } as const
const DECLARATIONS = [
  'kavka/dist/index',
  'kavka/dist/testing',
  'libraries/streams/dist/index',
  'libraries/client-api/dist/index',
]

/** Returns the path of the `kavka` command, or null if the release needs other versions of its dependencies. */
export function quickBuild(folder: string): string | null {
  extract(LATEST_RELEASE, folder)
  if (!linkDependencies(folder)) return null
  for (const source of globSync('packages/{*,features/*,libraries/*}/src/**/*.ts', { cwd: folder })) {
    if (source.endsWith('.test.ts')) continue
    const target = join(folder, source.replace('/src/', '/dist/').replace(/ts$/, 'js'))
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, transformSync(readFileSync(join(folder, source), 'utf8'), { jsc: COMPILER }).code)
  }
  // The bundler copies these declarations, which a node does not need.
  for (const path of DECLARATIONS) writeFileSync(join(folder, `packages/${path}.d.ts`), '')
  execFileSync(process.execPath, ['scripts/bundle.mjs'], { cwd: folder, stdio: 'inherit' })
  return commandIn(folder)!
}

function linkDependencies(folder: string): boolean {
  const installed = lockedPackages(repository)
  for (const [path, { version, link, resolved }] of Object.entries(lockedPackages(folder))) {
    const depth = path.split('node_modules/').length - 1
    if (depth > 0 && installed[path]?.version !== version) return false
    const target = link ? join(folder, resolved!) : join(repository, path)
    if (depth !== 1 || !existsSync(target)) continue
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    symlinkSync(target, join(folder, path))
  }
  return true
}

function lockedPackages(root: string): Locked {
  return (JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as { packages: Locked }).packages
}
