/**
 * ACL operations and resource types (KIP-11, KIP-48, KIP-584). Maps the names that `kafka-acls` prints to protocol
 * codes.
 */

import type { BrokerConfig } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'

export const ANY = 1
export const ALL_OPERATIONS = 2
export const PERMISSION_DENY = 2
export const PERMISSION_ALLOW = 3

export const aclOperations = {
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
} as const
export type AclOperation = keyof typeof aclOperations

export const aclResourceTypes = {
  Topic: 2,
  Group: 3,
  Cluster: 4,
  TransactionalId: 5,
  DelegationToken: 6,
  User: 7,
} as const
export type AclResourceType = keyof typeof aclResourceTypes

export interface AclResource {
  readonly type: AclResourceType
  readonly name: string
}

export const CLUSTER_RESOURCE: AclResource = { type: 'Cluster', name: 'kafka-cluster' }

/** Kafka's error when `authorizer.class.name` is not set. Tools that mirror ACLs recognize it and skip the ACLs. */
export const noAuthorizer = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: 'No Authorizer is configured.',
} as const

/** Whether ACLs can be created, listed and deleted. Otherwise, those requests fail with `noAuthorizer`. */
export function storesAcls(config: BrokerConfig): boolean {
  return config.authorizerClassName !== '' || config.kavkaAclsTransition
}

/** Matches any resource, principal or host. */
export const WILDCARD = '*'
export const WILDCARD_PRINCIPAL = 'User:*'
