/** Reads the ACLs, quotas and SCRAM users of a cluster. Null means that the cluster lacks the feature. */
import {
  BrokerError,
  describeCredentials,
  describeQuotas,
  listAcls,
  listUsers,
  parseLoginModules,
  UnsupportedVersionError,
} from '@kavka/client'
import type { Acl, KafkaClient, QuotaEntity } from '@kavka/client'
import { describeLinkOrigins, describeLinks, describeLinkUpstreams } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { LinkOrigin, LinkStatus, LinkUpstream } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'

export interface QuotaValue {
  readonly entity: QuotaEntity
  readonly key: string
  readonly value: number
}

export const NO_AUTHORIZER =
  'The source has ACLs, but this cluster has no authorizer, so every client could read the copied topics. Set authorizer.class.name, or use --no-acls'

export function aclsOf(client: KafkaClient): Promise<Acl[] | null> {
  return ifSupported(listAcls(client))
}

export async function quotasOf(client: KafkaClient): Promise<QuotaValue[] | null> {
  const quotas = await ifSupported(describeQuotas(client, []))
  return (
    quotas?.flatMap(({ entity, values }) =>
      Object.entries(values).map(([key, value]) => ({
        entity: entity.toSorted((one, other) => (one.type < other.type ? -1 : 1)),
        key,
        value,
      })),
    ) ?? null
  )
}

/** The source's SCRAM users that have no stored credential in this cluster for any of their mechanisms. */
export interface SourceUsers {
  readonly missing: string[]
  /** The mechanisms of each user in the source. */
  readonly mechanisms: ReadonlyMap<string, readonly string[]>
  /** This broker's sasl.jaas.config defines them. Creating one would replace that password. */
  readonly inSettings: string[]
  /** The link's own user, which it needs only in the source. */
  readonly own: string | null
}

export async function sourceUsersOf(ports: LinkPorts, client: KafkaClient): Promise<SourceUsers | null> {
  // Kafka never responds when it denies the next request. DescribeAcls needs the same permission, and fails at once.
  await ifSupported(listAcls(client, { resourceType: 'CLUSTER' }))
  const users = await ifSupported(describeCredentials(client, null))
  if (users === null) return null
  const mechanisms = new Map(users.map(({ user, credentials }) => [user, credentials.map((one) => one.mechanism)]))
  const ours = new Map((await listUsers(ports.local)).map(({ user, credentials }) => [user, credentials]))
  const names = [...mechanisms]
    .filter(([user, theirs]) => !(ours.get(user) ?? []).some(({ mechanism }) => theirs.includes(mechanism)))
    .map(([user]) => user)
    .toSorted()
  const inSettings = new Set(
    (await staticCredentialsOf(ports.local, names)).flatMap(({ user, mechanism }) =>
      mechanism.startsWith('SCRAM') ? user : [],
    ),
  )
  const absent = names.filter((name) => !inSettings.has(name))
  const own = saslUserOf(client)
  return {
    missing: absent.filter((name) => name !== own),
    mechanisms,
    inSettings: [...inSettings],
    own: absent.find((name) => name === own) ?? null,
  }
}

/** Null unless the client authenticates with a user name. */
export function saslUserOf({ config }: KafkaClient): string | null {
  if (!config.securityProtocol.startsWith('SASL')) return null
  const modules = parseLoginModules(config.saslJaasConfig ?? '')
  return modules.ok ? (modules.value[0]?.options.get('username') ?? null) : null
}

/** The passwords that this broker's sasl.jaas.config defines for these users. */
export async function staticCredentialsOf(local: KafkaClient, names: readonly string[]) {
  if (names.length === 0) return []
  const { staticCredentials } = await local.toAnyBroker('DescribeUserScramCredentials', {
    users: names.map((name) => ({ name })),
    includeStaticCredentials: true,
  })
  return staticCredentials
}

/** The links with which a Kavka source copies, or has copied, this cluster. */
export async function oppositeLinks({ clusterId }: LinkPorts, client: KafkaClient): Promise<LinkStatus[]> {
  return (await linksOf(client)).filter(({ sourceClusterId }) => sourceClusterId === clusterId)
}

export async function linksOf(client: KafkaClient): Promise<readonly LinkStatus[]> {
  return (await ifSupported(describeLinks(client))) ?? []
}

export async function originsOf(client: KafkaClient): Promise<readonly LinkOrigin[]> {
  return (await ifSupported(describeLinkOrigins(client))) ?? []
}

export async function upstreamsOf(client: KafkaClient): Promise<readonly LinkUpstream[]> {
  return (await ifSupported(describeLinkUpstreams(client))) ?? []
}

async function ifSupported<Value>(call: Promise<Value>): Promise<Value | null> {
  try {
    return await call
  } catch (error) {
    const codes: number[] = [ErrorCode.SECURITY_DISABLED, ErrorCode.UNSUPPORTED_VERSION]
    if (error instanceof UnsupportedVersionError || (error instanceof BrokerError && codes.includes(error.code)))
      return null
    throw error
  }
}
