/**
 * Connection profiles: named broker addresses and client properties, stored in `profiles.json` in the user's
 * configuration directory.
 */
import { renameSync, writeFileSync } from 'node:fs'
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

export function profilesFile(environment: Readonly<Record<string, string | undefined>> = process.env): string {
  return join(environment['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'kavka', 'profiles.json')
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
  makeDirectory(dirname(file), 0o700)
  writeFileSync(`${file}.new`, `${JSON.stringify(profiles, null, 2)}\n`, { mode: 0o600 })
  renameSync(`${file}.new`, file)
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
