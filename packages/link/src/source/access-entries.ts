/** Reads the ACLs, quotas and SCRAM users of a cluster. Null means that the cluster lacks the feature. */
import {
  BrokerError,
  describeCredentials,
  describeLinks,
  describeQuotas,
  listAcls,
  UnsupportedVersionError,
} from '@kavka/client'
import type { Acl, KafkaClient, QuotaEntity } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { LinkStatus } from '@kavka/protocol'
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

export async function missingUsersOf({ image }: LinkPorts, client: KafkaClient): Promise<string[] | null> {
  // Kafka never responds when it denies the next request. DescribeAcls needs the same permission, and fails at once.
  await ifSupported(listAcls(client, { resourceType: 'CLUSTER' }))
  const users = await ifSupported(describeCredentials(client, null))
  return (
    users
      ?.map(({ user }) => user)
      .filter((user) => !image().scram.has(user))
      .toSorted() ?? null
  )
}

/** The links with which a Kavka source copies, or has copied, this cluster. */
export async function oppositeLinks({ clusterId }: LinkPorts, client: KafkaClient): Promise<LinkStatus[]> {
  return ((await ifSupported(describeLinks(client))) ?? []).filter(
    ({ sourceClusterId }) => sourceClusterId === clusterId,
  )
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
