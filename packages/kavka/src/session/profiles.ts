/**
 * Connection profiles: named broker addresses and client properties, stored in `profiles.json` in the user's
 * configuration directory.
 */
import { existsSync, renameSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { makeDirectory, readTextFile } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'

export interface Profile {
  readonly brokers: string
  readonly properties: Readonly<Record<string, string>>
  /** The absolute path of a client properties file. Each command reads it, so the profile follows a new password. */
  readonly commandConfig?: string
}

export interface Profiles {
  readonly version: 1
  /** Null if no profile is selected. */
  readonly current: string | null
  readonly profiles: Readonly<Record<string, Profile>>
}

const NONE: Profiles = { version: 1, current: null, profiles: {} }

type Environment = Readonly<Record<string, string | undefined>>

export function profilesFile(environment: Environment = process.env, home: () => string = homedir): string {
  try {
    return join(environment['XDG_CONFIG_HOME'] || join(home(), '.config'), 'kavka', 'profiles.json')
  } catch {
    throw new UsageError(
      'kavka: cannot use profiles, because this user has no home directory: set HOME or XDG_CONFIG_HOME',
    )
  }
}

/**
 * For a command that names no profile. A user without an accessible configuration directory has no profiles. An
 * unreadable file in an accessible directory is an error, because ignoring it could select another cluster.
 */
export function readProfilesIfAny(environment: Environment, home: () => string = homedir): Profiles {
  let file: string
  try {
    file = profilesFile(environment, home)
  } catch {
    return NONE
  }
  return existsSync(file) ? readProfiles(file) : NONE
}

export function readProfiles(file = profilesFile()): Profiles {
  let text: string
  try {
    text = readTextFile(file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return NONE
    throw new UsageError(`kavka: cannot read the profiles: ${(error as Error).message}`)
  }
  const parsed = parsedOrNull(text)
  if (parsed?.version !== 1 || typeof parsed.profiles !== 'object') {
    throw new UsageError(`kavka: ${file} is corrupt or has an unsupported version: fix or remove it`)
  }
  return parsed
}

/** Writes a temporary file and renames it, so that readers never see a partial file. */
export function writeProfiles(profiles: Profiles, file = profilesFile()): void {
  try {
    makeDirectory(dirname(file), 0o700)
    writeFileSync(`${file}.new`, `${JSON.stringify(profiles, null, 2)}\n`, { mode: 0o600 })
    renameSync(`${file}.new`, file)
  } catch (error) {
    throw new UsageError(
      `kavka: cannot write the profiles: ${(error as Error).message}. Set XDG_CONFIG_HOME to a writable directory`,
    )
  }
}

export function profileNamed(name: string, { profiles }: Profiles): Profile {
  if (Object.hasOwn(profiles, name)) return profiles[name]!
  const known = Object.keys(profiles)
  throw new UsageError(
    `kavka: profile ${name} does not exist${known.length > 0 ? `; available profiles: ${known.join(', ')}` : '; create it with kavka profile create'}`,
  )
}

function parsedOrNull(text: string): Profiles | null {
  try {
    return JSON.parse(text) as Profiles
  } catch {
    return null
  }
}
