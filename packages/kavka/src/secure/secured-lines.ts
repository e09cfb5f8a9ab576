import type { BrokerConfig } from '@kavka/kernel'
import { formatLoginModule } from '@kavka/security'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import type { NodeProtections, ProtectionOptions } from './protections.ts'

export const MECHANISM = 'SCRAM-SHA-512'
export const SECRET = 'kavka.cluster.secret'
export const ALTERNATE_SECRET = 'kavka.cluster.alternate.secret'
const ANONYMOUS = 'User:ANONYMOUS'
const MECHANISMS = [MECHANISM, 'SCRAM-SHA-256']
const LOGIN_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule'

export interface SecureOptions extends ProtectionOptions {
  /** Additional host names that do not appear in the properties files. */
  readonly hosts: readonly string[]
  /** The path of the directory on the node hosts. If null, the directory's current path is used. */
  readonly installedAt: string | null
}

export interface User {
  readonly name: string
  readonly password: string
}

export interface Secrets {
  readonly clusterSecret: string
  /** Set while the cluster secret is being rotated. */
  readonly alternateSecret: string | null
  readonly administrator: User
}

export interface CertificateFiles {
  readonly node: string
  readonly authority: string
}

/**
 * The settings that secure a node: SASL over TLS for clients, TLS for controllers, and authentication between nodes.
 * Null removes a setting.
 */
export function securedLines(
  { layout, config }: Pick<LoadedNodeSettings, 'layout' | 'config'>,
  { clusterSecret, alternateSecret, administrator }: Secrets,
  files: CertificateFiles,
  { listeners, acls }: Pick<NodeProtections, 'listeners' | 'acls'>,
): ReadonlyMap<string, string | null> {
  const names = new Map([
    ...layout.listeners.map(({ name, role }) => [name, role] as const),
    [layout.controllerListener, 'controller'] as const,
  ])
  // A second run only renews certificates, so keep the settings that were added after the first run.
  const isSecured = config.kavkaClusterSecret !== null
  const mechanisms = isSecured ? config.saslEnabledMechanisms : []
  const superUsers = config.superUsers.filter((principal) => isSecured || principal !== ANONYMOUS)
  const protocols = Array.from(names, ([name, role]) => `${name}:${role === 'controller' ? 'SSL' : 'SASL_SSL'}`)
  return new Map([
    ['listener.security.protocol.map', protocols.join(',')],
    ['inter.broker.listener.name', layout.interBrokerListener],
    ['ssl.keystore.location', files.node],
    ['ssl.truststore.location', files.authority],
    ['sasl.enabled.mechanisms', [...new Set([...MECHANISMS, ...mechanisms])].join(',')],
    ['sasl.jaas.config', jaasOf(administrator)],
    [SECRET, clusterSecret],
    ...(alternateSecret === null ? [] : [[ALTERNATE_SECRET, alternateSecret] as const]),
    ['super.users', [...new Set([`User:${administrator.name}`, ...superUsers])].join(';')],
    ...(acls === 'enforced'
      ? [['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'] as const]
      : []),
    ['kavka.acls.transition', acls === 'pending' ? 'true' : null],
    ['kavka.security.transition', listeners === 'pending' ? 'true' : null],
  ])
}

/** Whether an authorizer lets every user use the resources that have no ACL. */
export function allowsEveryone(config: BrokerConfig): boolean {
  return config.authorizerClassName !== '' && config.allowEveryoneIfNoAclFound
}

/** The setting stays only if clients may rely on it. `model` is the node whose choices apply to the node `own`. */
export function allowEveryoneLines(
  own: BrokerConfig,
  model: BrokerConfig,
  { acls }: Pick<NodeProtections, 'acls'>,
): readonly [string, string][] {
  const isKept = allowsEveryone(model)
  const isWritten = acls === 'enforced' && (isKept || own.allowEveryoneIfNoAclFound)
  return isWritten ? [['allow.everyone.if.no.acl.found', String(isKept)]] : []
}

export function jaasOf({ name, password }: User): string {
  return formatLoginModule({
    name: LOGIN_MODULE,
    options: new Map([
      ['username', name],
      ['password', password],
    ]),
  })
}

/** The client properties for the `--command-config` option of Kafka's and Kavka's tools. */
export function clientLines(brokers: string, authority: string, user: User): ReadonlyMap<string, string> {
  return new Map([
    ['bootstrap.servers', brokers],
    ['security.protocol', 'SASL_SSL'],
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.location', authority],
    ['sasl.mechanism', MECHANISM],
    ['sasl.jaas.config', jaasOf(user)],
  ])
}
