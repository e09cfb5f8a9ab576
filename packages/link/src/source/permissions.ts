/** Detects the permissions on the source cluster that the link's principal lacks. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { aclsOf } from './access-entries.ts'

export const HIDDEN_GROUPS =
  "The link's principal lacks Describe on the source cluster, so the source lists only the groups that it may describe. Other groups get no offsets, and apply auto.offset.reset. Compare the groups with your own list"

export function isClusterDenial(error: Error): boolean {
  return error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
}

/**
 * ListGroups omits groups without an error, but DescribeAcls needs the same permission and fails. Returns null if the
 * request fails for another reason.
 */
export async function mayHideGroups({ groupPattern }: LinkRecord, source: KafkaClient): Promise<boolean | null> {
  if (groupPattern === '') return false
  const acls = await attempt(() => aclsOf(source))
  return acls.ok ? false : isClusterDenial(acls.error) || null
}
