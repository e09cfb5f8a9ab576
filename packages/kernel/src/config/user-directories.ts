/** The lasting directories of the current user, as the XDG Base Directory Specification names them. */
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

type Environment = Readonly<Record<string, string | undefined>>

const KINDS = {
  data: { variable: 'XDG_DATA_HOME', inHome: 'share' },
  state: { variable: 'XDG_STATE_HOME', inHome: 'state' },
} as const

/** Returns null if the user has no home directory. The directory need not exist or be writable. */
export function userDirectoryOf(
  kind: keyof typeof KINDS,
  environment: Environment,
  home: () => string = homedir,
): string | null {
  const { variable, inHome } = KINDS[kind]
  const named = environment[variable] ?? ''
  if (isAbsolute(named)) return join(named, 'kavka')
  try {
    const path = home()
    return isAbsolute(path) ? join(path, '.local', inHome, 'kavka') : null
  } catch {
    // HOME is not set, and the user ID has no entry in /etc/passwd.
    return null
  }
}

export function defaultLogDir(environment: Environment, home: () => string = homedir): string {
  const directory = userDirectoryOf('data', environment, home)
  return directory === null ? '/var/lib/kavka' : join(directory, 'data')
}
