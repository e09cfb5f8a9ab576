import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

/**
 * Returns the directory for what a node must remember outside its data directories, or null if the user has no home
 * directory. systemd sets STATE_DIRECTORY to a list of paths. The directory need not exist or be writable.
 */
export function stateDirectoryOf(environment: NodeJS.ProcessEnv, home: () => string = homedir): string | null {
  const { STATE_DIRECTORY: ofService = '', XDG_STATE_HOME: ofUser = '' } = environment
  if (isAbsolute(ofUser)) return join(ofUser, 'kavka')
  if (ofService.startsWith('/')) return ofService.split(':')[0]!
  try {
    const path = home()
    return isAbsolute(path) ? join(path, '.local', 'state', 'kavka') : null
  } catch {
    // HOME is not set, and the user ID has no entry in /etc/passwd.
    return null
  }
}
