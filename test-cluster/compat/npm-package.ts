import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

export function cacheDirectory(name: string): string {
  return fileURLToPath(new URL(`../../.cache/${name}`, import.meta.url))
}

/** Installs a package from npm once, and returns the directory that has its `node_modules`. */
export function npmPackageHome(directory: string, specifier: string): string {
  const home = cacheDirectory(directory)
  const installed = join(home, 'installed')
  if (existsSync(installed) && readFileSync(installed, 'utf8') === specifier) return home
  mkdirSync(home, { recursive: true })
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
  execFileSync('npm', ['install', '--prefix', home, ...flags, specifier], { stdio: ['ignore', 2, 2] })
  writeFileSync(installed, specifier)
  return home
}
