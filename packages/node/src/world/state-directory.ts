import { isAbsolute } from 'node:path'
import { userDirectoryOf } from '@kavka/kernel'

/**
 * Returns the directory for what a node must remember outside its data directories, or null if the user has no home
 * directory. systemd sets STATE_DIRECTORY to a list of paths. The directory need not exist or be writable.
 */
export function stateDirectoryOf(environment: NodeJS.ProcessEnv, home?: () => string): string | null {
  const { STATE_DIRECTORY: ofService = '', XDG_STATE_HOME: ofUser = '' } = environment
  if (!isAbsolute(ofUser) && ofService.startsWith('/')) return ofService.split(':')[0]!
  return userDirectoryOf('state', environment, home)
}
