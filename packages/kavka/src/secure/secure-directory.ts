/**
 * Secures the cluster whose properties files are in a directory. A second run renews the certificates and keeps
 * everything else.
 */
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { addressText } from '@kavka/client'
import { makeDirectory, parseProperties, readPropertiesText, servesHttps } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import type { KeyGenerator } from '@kavka/security'
import { readClusterDirectory } from '../cluster/cluster-directory.ts'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { refuseUnreachableNode } from '../node/default-listeners.ts'
import { settingsOf } from '../node/node-settings.ts'
import { readSettingsFile } from '../node/properties-files.ts'
import type { LocalChange } from '../session/local-change.ts'
import { AUTHORITY_FILE, authorityIn, certificateFileOf, ownHostName, renewCertificate } from './certificates.ts'
import { administratorIn, isSecured, remarksOf, userIn, withEarlierChoices } from './earlier-choices.ts'
import { httpLines } from './http-lines.ts'
import { httpHostOf, httpPortsOf } from './http-ports.ts'
import { withSecuredLines } from './properties-text.ts'
import { protectionRemarks, protectionsOf } from './protections.ts'
import type { NodeProtections } from './protections.ts'
import { scraperOf, writeScrapeConfiguration } from './scrape-configuration.ts'
import { accessOfNode, newSecret, ownerOf, writeSecret } from './secret-files.ts'
import { securePlan } from './planned-files.ts'
import type { PropertiesEdit } from './planned-files.ts'
import { ADMINISTRATOR_FILE, SECURITY_DIRECTORY, securityDirectoryIn } from './secured-directory.ts'
import { allowEveryoneLines, allowsEveryone, clientLines, securedLines } from './secured-lines.ts'
import type { Secrets, SecureOptions, User } from './secured-lines.ts'

export interface SecuredCluster {
  readonly members: readonly string[]
  readonly brokers: string
  readonly authorityFile: string
  /** The file for `--command-config`. It contains the administrator's password. */
  readonly clientFile: string
  readonly administrator: User
  readonly protections: readonly NodeProtections[]
  /** True if a node keeps `allow.everyone.if.no.acl.found=true`. */
  readonly allowsEveryone: boolean
  /** The Prometheus configuration. Null if no node has a fixed HTTP port. */
  readonly scrapeFile: string | null
  /** Null if no node serves the console. */
  readonly consoleUrl: string | null
  /** The properties files that named a key store or trust store of the user's own, which the nodes will not use. */
  readonly replacedStores: readonly string[]
}

const ADMINISTRATOR = 'admin'

export async function secureDirectory(
  directory: string,
  given: SecureOptions,
  newKey?: KeyGenerator,
): Promise<SecuredCluster> {
  return (await prepareSecuring(directory, given, newKey)).apply()
}

export async function prepareSecuring(
  directory: string,
  given: SecureOptions,
  newKey?: KeyGenerator,
): Promise<LocalChange<SecuredCluster>> {
  const members = readClusterDirectory(directory)
  for (const { settings } of members) refuseUnreachableNode(settings.layout, settings.givenKeys)
  const here = securityDirectoryIn(directory)
  const options = withEarlierChoices(given, members, here)
  const there = options.installedAt === null ? here : join(options.installedAt, SECURITY_DIRECTORY)
  const protections = members.map((member) => protectionsOf(member, members, options))
  const existing = existsSync(join(here, AUTHORITY_FILE)) ? await authorityIn(here, newKey) : null
  const secured = members.filter(isSecured)
  const secrets = secretsOf(secured[0]?.settings)
  const nodes = members.map(({ settings }) => settings)
  const scraper = scraperOf(nodes, here)
  const httpPorts = httpPortsOf(nodes)
  const edits = members.map((member, index): PropertiesEdit => {
    const { file, settings } = member
    // A node added to a secured cluster inherits the security settings of the others.
    const models = isSecured(member) ? [member] : secured
    const { config } = (models[0] ?? member).settings
    const own = protections[index]!
    const files = { node: certificateFileOf(settings, there), authority: join(there, AUTHORITY_FILE) }
    const lines = new Map([
      ...securedLines({ layout: settings.layout, config }, secrets, files, own),
      ...allowEveryoneLines(settings.config, config, own),
      ...httpLines(member, { protections: own, isConsoleRequested: options.hasConsole === true, models, scraper }),
      ['kavka.http.port', String(httpPorts[index])],
    ])
    const before = readPropertiesText(file)
    const after = withSecuredLines(before, lines, [...protectionRemarks(own), ...remarksOf(options)])
    return { member, before, after, replacesStore: replacesStore(before, lines) }
  })
  // After `kavka user set-password`, only the client file can have the current password.
  const administrator = (secured.length > 0 ? administratorIn(here) : null) ?? secrets.administrator
  const isScraped = httpPorts.some((port) => port > 0)
  return {
    ...securePlan(edits, { security: here, isScraped, isTransition: options.phase === 'transition' }),
    async apply() {
      makeDirectory(here, 0o755)
      const authority = existing ?? (await authorityIn(here, newKey))
      for (const { member, after } of edits) {
        await renewCertificate(member, authority, { security: here, hosts: [...options.hosts, ownHostName()] })
        writeSecret(member.file, after, accessOfNode(member.file, member.settings.layout.dataDirectories))
      }
      return { ...writeClientFiles(edits, { here, there, administrator, scraper }), protections }
    },
  }
}

function writeClientFiles(
  edits: readonly PropertiesEdit[],
  cluster: { readonly here: string; readonly there: string; readonly administrator: User; readonly scraper: User },
): Omit<SecuredCluster, 'protections'> {
  const { here, there, administrator, scraper } = cluster
  const members = edits.map(({ member }) => member)
  // Validate the result now instead of at the next start.
  const written = members.map(({ file }) => settingsOf(readSettingsFile(file), file))
  const brokers = brokersOf(members)
  const clientFile = join(here, ADMINISTRATOR_FILE)
  const authorityFile = join(here, AUTHORITY_FILE)
  writeSecret(
    clientFile,
    withSecuredLines(
      '# For `--command-config`: the first administrator.\n',
      clientLines(brokers, join(there, AUTHORITY_FILE), administrator),
    ),
    ownerOf(members[0]!.file),
  )
  return {
    members: members.map(({ file }) => file),
    brokers,
    authorityFile,
    clientFile,
    administrator,
    allowsEveryone: written.some(({ config }) => allowsEveryone(config)),
    scrapeFile: writeScrapeConfiguration(written, { security: here, scraper, access: ownerOf(members[0]!.file) }),
    consoleUrl: consoleUrlOf(written),
    replacedStores: edits.filter((edit) => edit.replacesStore).map(({ member }) => member.file),
  }
}

/** Compares only the file names, because `--installed-at` can change the directory. */
function replacesStore(text: string, lines: ReadonlyMap<string, string | null>): boolean {
  const before = parseProperties(text)
  return ['ssl.keystore.location', 'ssl.truststore.location'].some(
    (key) => before.has(key) && basename(before.get(key)!) !== basename(lines.get(key)!),
  )
}

function consoleUrlOf(nodes: readonly NodeSettings[]): string | null {
  const node = nodes.find(({ config, layout }) => config.kavkaConsoleEnable && layout.isBroker)
  if (node === undefined) return null
  const address = addressText({ host: httpHostOf(node), port: node.layout.http.port })
  return `${servesHttps(node) ? 'https' : 'http'}://${address}`
}

/** Returns the secrets of an already secured node, or generates new ones. */
function secretsOf(known: NodeSettings | undefined): Secrets {
  return {
    clusterSecret: known?.config.kavkaClusterSecret ?? newSecret(),
    alternateSecret: known?.config.kavkaClusterAlternateSecret ?? null,
    administrator: userIn(known?.config.saslJaasConfig ?? null) ?? { name: ADMINISTRATOR, password: newSecret() },
  }
}

function brokersOf(members: readonly ClusterMember[]): string {
  const listeners = members.flatMap(({ settings }) =>
    settings.layout.listeners.filter(({ role }) => role === 'broker').slice(0, 1),
  )
  return listeners.map(({ advertisedHost: host, advertisedPort: port }) => addressText({ host, port })).join(',')
}
