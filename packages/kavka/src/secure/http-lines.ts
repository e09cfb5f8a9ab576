/** The settings that secure a node's HTTP ports. Null removes a setting. */
import { isLoopbackHost, parseProperties, readPropertiesText } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { AUTO_TLS } from './protections.ts'
import type { NodeProtections } from './protections.ts'
import type { User } from './secured-lines.ts'

const CONSOLE = 'kavka.console.enable'
const USERS = 'kavka.http.users'

export interface HttpChoices {
  readonly protections: NodeProtections
  /** `--console` */
  readonly isConsoleRequested: boolean
  /** The secured nodes whose choices apply: the node itself, or all others if the node is new. */
  readonly models: readonly ClusterMember[]
  readonly scraper: User
}

export function httpLines(member: ClusterMember, choices: HttpChoices): ReadonlyMap<string, string | null> {
  const { 'http-tls': tls, 'metrics-auth': auth } = choices.protections
  const hasTls = tls === 'enforced' || tls === 'pending'
  return new Map([
    ...(hasConsole(member.settings, choices) ? [[CONSOLE, 'true'] as const] : []),
    // The node decides at its start, because the address can change after this run.
    ...(!hasTls && isLoopbackHost(member.settings.layout.http.host)
      ? [[AUTO_TLS, String(tls !== 'off')] as const]
      : []),
    ...(hasTls ? [['kavka.http.tls', 'true'] as const] : []),
    ['kavka.http.tls.transition', tls === 'pending' ? 'true' : null],
    // While this is pending, the node ignores the credentials that Prometheus already sends.
    ...(auth === 'enforced' ? [[USERS, usersOf(member, choices)] as const] : []),
  ])
}

/** Without `--console`, the console is enabled only where passwords need not cross the network unencrypted. */
function hasConsole(
  { config, layout, explicit }: NodeSettings,
  { isConsoleRequested, models, protections }: HttpChoices,
): boolean {
  if (!layout.isBroker || layout.http.port < 0) return false
  if (isConsoleRequested || config.kavkaConsoleEnable) return true
  const isDefault = models.length === 0 || models.some(({ settings }) => hasOrAwaitsConsole(settings))
  const isPrivate = protections['http-tls'] === 'enforced' || isLoopbackHost(layout.http.host)
  return isDefault && !explicit.has(CONSOLE) && isPrivate
}

/** A first run with `--transition` still accepts plain HTTP, so it leaves the console to the run that ends it. */
function hasOrAwaitsConsole({ config }: NodeSettings): boolean {
  return config.kavkaConsoleEnable || (config.kavkaSecurityTransition && config.kavkaHttpTlsTransition)
}

/** Keeps the other users as they are written, because a config provider may supply their passwords. */
function usersOf(member: ClusterMember, { models, scraper }: HttpChoices): string {
  const entry = `${scraper.name}:${scraper.password}`
  const source = [member, ...models].find(({ settings }) => settings.config.kavkaHttpUsers.length > 0)
  if (source === undefined) return entry
  const written = parseProperties(readPropertiesText(source.file)).get(USERS)!.trim()
  const hasScraper = source.settings.config.kavkaHttpUsers.some(({ name }) => name === scraper.name)
  return hasScraper ? written : `${written},${entry}`
}
