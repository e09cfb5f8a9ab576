/** Detects the permissions on the source cluster that the link's principal lacks. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { aclsOf } from './access-entries.ts'

export function isClusterDenial(error: Error): boolean {
  return error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
}

/**
 * Without an error, ListGroups omits the groups that the principal may not describe, and those of an offline or moving
 * coordinator. Returns null if the permissions are unknown.
 */
export async function mayHideGroups(
  link: LinkRecord,
  source: KafkaClient,
  hasReadAcls: boolean,
): Promise<boolean | null> {
  if (link.groupPattern === '') return false
  const granted = [hasReadAcls || (await mayDescribeCluster(source)), await mayDescribeOffsetsTopic(source)]
  return granted.includes(false) || (granted.includes(null) ? null : false)
}

/** DescribeAcls needs the same permission as a complete ListGroups, and fails without it. */
export async function mayDescribeCluster(source: KafkaClient): Promise<boolean | null> {
  const acls = await attempt(() => aclsOf(source))
  return acls.ok || (isClusterDenial(acls.error) ? false : null)
}

/** Only the leaders of this topic show that a coordinator is offline or has moved. */
export async function mayDescribeOffsetsTopic(source: KafkaClient): Promise<boolean | null> {
  const metadata = await attempt(() => source.refresh([GROUP_METADATA_TOPIC]))
  return metadata.ok ? metadata.value.topics[0]?.errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED : null
}

export function isTopicDenial(error: Error): boolean {
  return error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
}
