import { spawnSync } from 'node:child_process'
import { canInstallPackages, installPackages } from '../support/process/debian-packages.ts'

/** Installs Debian packages if the probe command fails and the host allows installation. */
export function ensureDebianPackages(
  packages: readonly string[],
  probe: readonly [command: string, ...args: string[]],
): void {
  const works = (): boolean => spawnSync(probe[0], probe.slice(1), { stdio: 'ignore' }).status === 0
  if (works()) return
  const missing = `${probe.join(' ')} does not work: install ${packages.join(' ')}`
  if (!canInstallPackages()) throw new Error(missing)
  installPackages(packages)
  if (!works()) throw new Error(missing)
}
