import { spawnSync } from 'node:child_process'

/** A host-wide lock. Without it, one of two concurrent apt installs fails. */
const LOCKED = ['/var/lib/dpkg', 'apt-get'] as const

/** Returns true when running as root on a host with apt. */
export function canInstallPackages(): boolean {
  return process.getuid?.() === 0 && spawnSync('apt-get', ['--version']).status === 0
}

/** Installs Debian packages. Never throws, so callers must check that the tools are available. */
export function installPackages(packages: readonly string[]): void {
  apt('update', '-qq')
  apt('install', '-y', '-qq', '--no-install-recommends', ...packages)
}

function apt(...args: string[]): void {
  spawnSync('flock', [...LOCKED, '-o', 'DPkg::Lock::Timeout=300', ...args], {
    stdio: ['ignore', 'ignore', 2],
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  })
}
