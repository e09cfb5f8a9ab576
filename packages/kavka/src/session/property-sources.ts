/** Selects a command's cluster, and the client properties that were given for that cluster. */
import { addressText, hasCredentials, mergedProperties, parseBrokerAddress, readPropertiesFile } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { isLoopbackHost } from '@kavka/kernel'
import { expandUnits } from '../units.ts'
import { UsageError } from '../usage-error.ts'
import { pairsOf } from './client-options.ts'
import type { ClientOptions } from './client-options.ts'
import { DEFAULT_BROKERS, withDefaultPort } from './default-brokers.ts'
import { orUsageError } from './failures.ts'
import { profileNamed, profilesFile, readProfiles, readProfilesIfAny } from './profiles.ts'
import type { Profile } from './profiles.ts'
import { warnOnce } from './warn-once.ts'

export type Environment = Readonly<Record<string, string | undefined>>

export interface PropertySources {
  readonly brokers: string
  /** Null if no profile is selected, or if it is for another cluster. */
  readonly profile: { readonly name: string; readonly properties: ClientProperties } | null
  /** From `--command-config` and `--property`. */
  readonly given: readonly ClientProperties[]
}

const SERVERS = 'bootstrap.servers'

/** An address and credentials are combined only if they name the same cluster, or if the command line has both. */
export function propertySourcesOf(options: ClientOptions, environment: Environment): PropertySources {
  const named = options.profile ?? (environment['KAVKA_PROFILE'] || null)
  const profiles = named === null ? readProfilesIfAny(environment) : readProfiles(profilesFile(environment))
  const name = named ?? profiles.current
  const profile = name === null ? null : { name, ...profileNamed(name, profiles) }
  const file = options.commandConfig === undefined ? {} : propertiesIn(options.commandConfig)
  const pairs = mergedProperties(expandUnits(pairsOf(options.property, '--property')))
  const given = [file, pairs]
  const brokers = withDefaultPort(
    String(pairs[SERVERS] ?? (options.brokers || impliedBrokers(options, environment, profile, file))),
  )
  if (profile === null) return { brokers, profile, given }
  if (options.profile !== undefined || areAmong(brokers, profile.brokers))
    return { brokers, profile: { name: profile.name, properties: propertiesOfProfile(profile) }, given }
  const maySecure = profile.commandConfig !== undefined || hasCredentials(profile.properties)
  if (maySecure && options.commandConfig === undefined && !('security.protocol' in pairs))
    warnOnce(
      `Profile ${name} is not used, because it is for ${profile.brokers}. To use it for ${brokers}, add --profile ${name}.`,
    )
  return { brokers, profile: null, given }
}

function impliedBrokers(
  options: ClientOptions,
  environment: Environment,
  profile: Profile | null,
  file: ClientProperties,
): string {
  const [source, selected] =
    options.profile === undefined
      ? ['KAVKA_BROKERS', environment['KAVKA_BROKERS']]
      : [`profile ${options.profile}`, profile?.brokers]
  const ofFile = String(file[SERVERS] ?? '')
  if (!selected) return ofFile || profile?.brokers || DEFAULT_BROKERS
  const mustAgree = ofFile !== '' && (hasCredentials(file) || options.profile !== undefined)
  if (mustAgree && !areAmong(selected, ofFile))
    throw new UsageError(
      `kavka: ${options.commandConfig} is for ${ofFile}, but ${source} names ${selected}: select the cluster with --brokers`,
    )
  return selected
}

/** Addresses are compared as written, because DNS cannot prove that two names belong to one cluster. */
function areAmong(brokers: string, known: string): boolean {
  return addressesIn(brokers).isSubsetOf(addressesIn(known))
}

function addressesIn(brokers: string): ReadonlySet<string> {
  return new Set(
    withDefaultPort(brokers)
      .split(',')
      .map((text) => {
        const address = parseBrokerAddress(text)
        return address === null ? text : addressText({ ...address, host: comparableHost(address.host) })
      }),
  )
}

/** `localhost`, `127.0.0.1` and `::1` count as one host. */
export function comparableHost(host: string): string {
  const name = host.toLowerCase().replaceAll(/^\[|\]$/g, '')
  return isLoopbackHost(name) && !/^127\.(?!0\.0\.1$)/.test(name) ? 'localhost' : name
}

function propertiesOfProfile({ commandConfig, properties }: Profile): ClientProperties {
  return mergedProperties(commandConfig === undefined ? {} : propertiesIn(commandConfig), properties)
}

export function propertiesIn(file: string): ClientProperties {
  return orUsageError(() => mergedProperties(readPropertiesFile(file)))
}
