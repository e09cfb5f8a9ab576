import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parseBrokerAddress } from '@kavka/client'
import type { Command } from 'commander'
import { jsonText } from '../../output/print.ts'
import { table } from '../../output/table.ts'
import { appended, pairsOf } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { DEFAULT_BROKERS, withDefaultPort } from '../../session/default-brokers.ts'
import { runLocalChange, withPlanOptions, written } from '../../session/local-change.ts'
import type { LocalChange, LocalOptions } from '../../session/local-change.ts'
import { profileNamed, profilesFile, readProfiles, writeProfiles } from '../../session/profiles.ts'
import type { Profile, Profiles } from '../../session/profiles.ts'
import { propertiesIn } from '../../session/property-sources.ts'
import { expandUnits } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'

interface CreateOptions extends ClientOptions, LocalOptions {
  readonly replace?: true
}

/** `kavka profile …`: named connection settings for clusters. */
export function addProfileCommands(program: Command): void {
  const profile = program
    .command('profile')
    .description('manage named connection profiles (broker addresses and client properties)')
  addCreate(profile)
  addList(profile)
  withPlanOptions(profile.command('use <name>'))
    .description('make a profile the current one')
    .action((name: string, options: LocalOptions) =>
      runLocalChange(options, `Use profile ${name}`, () => selection(name)),
    )
  withPlanOptions(profile.command('delete <name>'))
    .description('delete a profile')
    .action((name: string, options: LocalOptions) =>
      runLocalChange(options, `Delete profile ${name}`, () => deletion(name)),
    )
}

function addCreate(profile: Command): void {
  withPlanOptions(profile.command('create <name>'))
    .description('create a profile and make it the current one')
    .option('-b, --brokers <addresses>', 'bootstrap servers, as host[:port],… (default: those of --command-config)')
    .option('--command-config <file>', 'Kafka client properties file, which each command reads')
    .option('-X, --property <key=value>', 'Kafka client property; may be repeated', appended)
    .option('--replace', 'overwrite a profile that has this name and other settings')
    .action((name: string, options: CreateOptions) =>
      runLocalChange(options, `Create profile ${name}`, () => creation(name, options)),
    )
}

function creation(name: string, options: CreateOptions): LocalChange<string> {
  const created = profileOf(options)
  const before = readProfiles()
  const overwrites = Object.hasOwn(before.profiles, name) && !isDeepStrictEqual(before.profiles[name], created)
  const after = { ...before, current: name, profiles: { ...before.profiles, [name]: created } }
  const content = `${overwrites ? 'replaces' : 'adds'} and selects profile ${name} (${created.brokers})`
  const text = `Profile ${name} already exists with other settings, which would be lost.`
  return {
    ...rewrite(after, content, inUse(name, created.brokers)),
    refusals:
      overwrites && options.replace !== true ? [{ code: 'DUPLICATE_RESOURCE', text, allowedBy: 'replace' }] : [],
  }
}

function selection(name: string): LocalChange<string> {
  const before = readProfiles()
  const { brokers } = profileNamed(name, before)
  return rewrite({ ...before, current: name }, `selects profile ${name} (${brokers})`, inUse(name, brokers))
}

function deletion(name: string): LocalChange<string> {
  const before = readProfiles()
  const { brokers } = profileNamed(name, before)
  const { [name]: _, ...profiles } = before.profiles
  const wasInUse = before.current === name
  const fallback = `No profile is selected; commands connect to ${DEFAULT_BROKERS}.`
  const after = { ...before, profiles, current: wasInUse ? null : before.current }
  const content = `removes profile ${name} (${brokers}) with its client properties`
  return {
    ...rewrite(after, content, `Deleted profile ${name}.${wasInUse ? ` ${fallback}` : ''}\n`),
    effects: wasInUse ? [{ kind: 'affects', text: fallback }] : [],
  }
}

function rewrite(profiles: Profiles, content: string, report: string): LocalChange<string> {
  return {
    files: [written(profilesFile(), content)],
    apply() {
      writeProfiles(profiles)
      return report
    },
  }
}

function profileOf({ brokers: given, commandConfig, property }: ClientOptions): Profile {
  const file = commandConfig === undefined ? {} : propertiesIn(commandConfig)
  const addresses = given ?? file['bootstrap.servers']
  if (addresses === undefined)
    throw new UsageError('kavka: a profile needs --brokers, or a --command-config file with bootstrap.servers')
  const brokers = withDefaultPort(String(addresses))
  const wrong = brokers.split(',').find((text) => parseBrokerAddress(text) === null)
  if (wrong !== undefined) throw new UsageError(`kavka: invalid address '${wrong}': expected host:port`)
  return {
    brokers,
    properties: expandUnits(pairsOf(property, '--property')),
    ...(commandConfig !== undefined && { commandConfig: resolve(commandConfig) }),
  }
}

/** Environment variables override the current profile and are easy to overlook, so mention them. */
function inUse(name: string, brokers: string): string {
  const variable = ['KAVKA_BROKERS', 'KAVKA_PROFILE'].find((one) => (process.env[one] ?? '') !== '')
  if (variable === undefined) return `Using profile ${name} (${brokers}).\n`
  return `Selected profile ${name} (${brokers}), but ${variable}=${process.env[variable]} overrides it in this shell.\n`
}

function addList(profile: Command): void {
  profile
    .command('list')
    .description('list the profiles')
    .option('--json', 'print JSON instead of a table')
    .action(({ json }: { readonly json?: true }) => {
      const { current, profiles } = readProfiles()
      const rows = Object.entries(profiles).map(([name, { brokers }]) => ({
        profile: name,
        brokers,
        used: name === current,
      }))
      const text =
        rows.length === 0
          ? 'There are no profiles: kavka profile create NAME --brokers HOST:PORT creates one.\n'
          : table(
              ['PROFILE', 'BROKERS', 'IN USE'],
              rows.map(({ used, ...row }) => [...Object.values(row), used ? 'yes' : '']),
            )
      process.stdout.write(json === true ? jsonText(rows) : text)
    })
}
