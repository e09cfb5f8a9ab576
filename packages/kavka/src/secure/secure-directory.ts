/**
 * Secures the cluster whose properties files are in a directory. A second run renews the certificates and keeps
 * everything else.
 */
import { randomBytes } from 'node:crypto'
import { join, resolve } from 'node:path'
import { addressText } from '@kavka/client'
import { isLoopbackHost, makeDirectory, readTextFile } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import { parseLoginModules } from '@kavka/security'
import type { KeyGenerator } from '@kavka/security'
import { readClusterDirectory } from '../cluster/cluster-directory.ts'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { settingsOf } from '../node/node-settings.ts'
import { readSettingsFile } from '../node/properties-files.ts'
import { AUTHORITY_FILE, authorityIn, certificateOf, namesIn, ownHostName } from './certificates.ts'
import { consoleLines } from './console-lines.ts'
import { httpPortsOf } from './http-ports.ts'
import { withSecuredLines } from './properties-text.ts'
import { accessOfNode, ownerOf, writeSecret } from './secret-files.ts'
import { clientLines, securedLines } from './secured-lines.ts'
import type { Secrets, SecureOptions, User } from './secured-lines.ts'

export interface SecuredCluster {
  readonly members: readonly string[]
  readonly brokers: string
  readonly authorityFile: string
  /** The file for `--command-config`. It contains the administrator's password. */
  readonly clientFile: string
  readonly administrator: User
  /** True if a node serves metrics without authentication. */
  readonly hasOpenMetrics: boolean
  /** Null if no node serves the console. */
  readonly consoleUrl: string | null
}

const SECURITY_DIRECTORY = 'security'
const ADMINISTRATOR = 'admin'
const SECRET_BYTES = 24
/** Stored in users' files and matched literally, so the text must not change. */
const ACLS_TO_COME = '# Access control lists hold from when `kavka secure` runs without --transition.'

export async function secureDirectory(
  directory: string,
  { hosts, installedAt, phase, hasAcls, hasConsole = false }: SecureOptions,
  newKey?: KeyGenerator,
): Promise<SecuredCluster> {
  const members = readClusterDirectory(directory)
  const here = join(resolve(directory), SECURITY_DIRECTORY)
  const there = installedAt === null ? here : join(installedAt, SECURITY_DIRECTORY)
  makeDirectory(here, 0o755)
  const authority = await authorityIn(here, newKey)
  const known = members.find(isSecured)
  const secrets = secretsOf(known)
  const areAclsWanted = hasAcls || members.some((member) => hasAccessControl(member))
  const remarks = phase === 'transition' && areAclsWanted ? [ACLS_TO_COME] : []
  const httpPorts = httpPortsOf(members.map(({ settings }) => settings))
  const consoleChoice = { isRequested: hasConsole, isRenewal: known !== undefined }
  const written: NodeSettings[] = []
  for (const [index, member] of members.entries()) {
    const { file, settings } = member
    const name = `node-${settings.config.nodeId}.pem`
    const { key, chain } = await certificateOf(settings, authority, [
      ...hosts,
      ownHostName(),
      ...namesIn(join(here, name)),
    ])
    const access = accessOfNode(file, settings.layout.dataDirectories)
    writeSecret(join(here, name), [key, ...chain].join(''), access)
    // A node added to a secured cluster inherits the security settings of the others.
    const { config } = isSecured(member) ? settings : (known?.settings ?? settings)
    const files = { node: join(there, name), authority: join(there, AUTHORITY_FILE) }
    const lines = securedLines({ layout: settings.layout, config }, secrets, files, { phase, hasAcls: areAclsWanted })
    writeSecret(
      file,
      withSecuredLines(
        readTextFile(file),
        new Map([...lines, ...consoleLines(settings, consoleChoice), ['kavka.http.port', String(httpPorts[index])]]),
        remarks,
      ),
      access,
    )
    // Validate the result now instead of at the next start.
    written.push(settingsOf(readSettingsFile(file), file))
  }
  const brokers = brokersOf(members)
  const clientFile = join(here, `${ADMINISTRATOR}.properties`)
  const authorityFile = join(here, AUTHORITY_FILE)
  writeSecret(
    clientFile,
    withSecuredLines(
      '# For `--command-config`: the first administrator.\n',
      clientLines(brokers, authorityFile, secrets.administrator),
    ),
    ownerOf(members[0]!.file),
  )
  const hasOpenMetrics = members.some(
    ({ settings: { config, layout } }) => layout.http.port >= 0 && config.kavkaHttpUsers.length === 0,
  )
  return {
    members: members.map(({ file }) => file),
    brokers,
    authorityFile,
    clientFile,
    administrator: secrets.administrator,
    hasOpenMetrics,
    consoleUrl: consoleUrlOf(written),
  }
}

function consoleUrlOf(nodes: readonly NodeSettings[]): string | null {
  const node = nodes.find(({ config, layout }) => config.kavkaConsoleEnable && layout.isBroker)
  if (node === undefined) return null
  const { http, listeners } = node.layout
  const host = isLoopbackHost(http.host) ? http.host : listeners.find(({ role }) => role === 'broker')!.advertisedHost
  return `${node.config.kavkaHttpTls ? 'https' : 'http'}://${addressText({ host, port: http.port })}`
}

function isSecured({ settings }: ClusterMember): boolean {
  return settings.config.kavkaClusterSecret !== null
}

/** Whether authorization is enabled, or will be after the transition. */
function hasAccessControl(member: ClusterMember): boolean {
  return (
    isSecured(member) &&
    (member.settings.config.authorizerClassName !== '' || readTextFile(member.file).includes(ACLS_TO_COME))
  )
}

/** Returns the secrets of an already secured node, or generates new ones. */
function secretsOf(member: ClusterMember | undefined): Secrets {
  const known = member?.settings.config
  const modules = parseLoginModules(known?.saslJaasConfig ?? '')
  const options = modules.ok ? modules.value[0]!.options : new Map<string, string>()
  return {
    clusterSecret: known?.kavkaClusterSecret ?? newSecret(),
    administrator: { name: options.get('username') ?? ADMINISTRATOR, password: options.get('password') ?? newSecret() },
  }
}

function newSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url')
}

function brokersOf(members: readonly ClusterMember[]): string {
  const listeners = members.flatMap(({ settings }) =>
    settings.layout.listeners.filter(({ role }) => role === 'broker').slice(0, 1),
  )
  return listeners.map(({ advertisedHost: host, advertisedPort: port }) => addressText({ host, port })).join(',')
}
