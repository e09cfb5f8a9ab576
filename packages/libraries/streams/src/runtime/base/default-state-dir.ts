/** The default of `stateDir`. */
import { accessSync, constants, existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { userDirectoryOf } from '@kavka/kernel'

export interface DefaultStateDir {
  readonly path: string
  readonly warning: string | null
}

/** The changelogs hold all state, so an application without a writable home directory can still run. */
export function defaultStateDir(applicationId: string, environment = process.env): DefaultStateDir {
  const temporary = join(environment['TMPDIR'] || tmpdir(), 'kavka-streams')
  const ofUser = userDirectoryOf('state', environment)
  const path = ofUser === null ? null : join(ofUser, 'streams')
  if (path === null || !canCreate(path)) {
    const warning = `The home directory is not writable, so the state is kept in ${temporary} and is restored from the changelogs after a reboot. Set stateDir`
    return { path: temporary, warning }
  }
  const [own, other] = [join(path, applicationId), join(temporary, applicationId)]
  if (existsSync(own) || !existsSync(other)) return { path, warning: null }
  return { path, warning: `Ignoring the state in ${other}, and restoring it from the changelogs into ${own}` }
}

function canCreate(path: string): boolean {
  try {
    accessSync(path, constants.W_OK)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' && dirname(path) !== path && canCreate(dirname(path))
  }
}
