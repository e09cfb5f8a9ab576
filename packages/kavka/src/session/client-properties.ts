import { misspellingWarnings, readPropertiesFile } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { visibleText } from '@kavka/kernel'
import { expandUnits } from '../units.ts'
import type { ClientOptions } from './client-options.ts'
import { pairsOf } from './client-options.ts'
import { DEFAULT_BROKERS, withDefaultPort } from './default-brokers.ts'
import { asUsageError } from './failures.ts'
import { profileNamed, profilesFile, readProfiles } from './profiles.ts'

type Environment = Readonly<Record<string, string | undefined>>

/** A command can build its properties several times. */
const printedWarnings = new Set<string>()

/** Builds the client properties. Precedence: options, environment, profile, defaults. */
export function clientPropertiesOf(options: ClientOptions, environment: Environment = process.env): ClientProperties {
  const name = options.profile ?? (environment['KAVKA_PROFILE'] || null)
  const profiles = readProfiles(profilesFile(environment))
  const inUse = name ?? profiles.current
  const profile = inUse === null ? null : profileNamed(inUse, profiles)
  const file = options.commandConfig === undefined ? {} : propertiesIn(options.commandConfig)
  const brokers = options.brokers ?? (options.profile === undefined ? environment['KAVKA_BROKERS'] : undefined)
  const properties = {
    'client.id': 'kavka-cli',
    ...(profile?.commandConfig === undefined ? {} : propertiesIn(profile.commandConfig)),
    ...profile?.properties,
    ...file,
    'bootstrap.servers': brokers || file['bootstrap.servers'] || profile?.brokers || DEFAULT_BROKERS,
    ...expandUnits(pairsOf(options.property, '--property')),
  }
  for (const warning of misspellingWarnings(properties)) {
    if (!printedWarnings.has(warning)) process.stderr.write(visibleText(`kavka: warning: ${warning}\n`))
    printedWarnings.add(warning)
  }
  return { ...properties, 'bootstrap.servers': withDefaultPort(String(properties['bootstrap.servers'])) }
}

export function propertiesIn(file: string): ClientProperties {
  try {
    return readPropertiesFile(file)
  } catch (error) {
    throw asUsageError(error)
  }
}
