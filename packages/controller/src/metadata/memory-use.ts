/**
 * Estimates the memory that the metadata needs on a node. The figures include the temporary copies for snapshots,
 * scrapes and lists. `test-cluster/scenarios/memory-limit` checks them.
 */
import type { NodeId } from '@kavka/protocol'
import { resourceKey, resourceOf } from './image.ts'
import type { MetadataImage } from './image.ts'
import { quotaEntityKey } from './quotas/quotas-part.ts'
import type { MetadataRecord } from './records.ts'

const TOPIC_BYTES = 3_000
const PARTITION_BYTES = 600
/** The log, its replication state and its metrics. */
const REPLICA_BYTES = 9_000
/** An ACL, a credential, a quota or a delegation token. */
const ENTRY_BYTES = 2_000
const CONFIG_BYTES = 400
const CHARACTER_BYTES = 8

/** The fraction of all replicas that a node hosts. A dedicated controller does not know the heap of the brokers. */
export function hostedShareOf(image: MetadataImage, nodeId: NodeId): number {
  return image.brokers.has(nodeId) ? 1 / image.brokers.size : 0
}

export function imageBytes(image: MetadataImage, hostedShare: number): number {
  let bytes = 0
  for (const { name, partitions } of image.topics.byId.values())
    bytes += topicBytes(name) + partitions.length * partitionBytes(partitions[0]?.replicas.length ?? 0, hostedShare)
  for (const [key, overrides] of image.configs)
    for (const [name, value] of overrides) bytes += configBytes(resourceOf(key).name, name, value)
  for (const { resourceName, principal, host } of image.acls.byId.values())
    bytes += entryBytes(resourceName, principal, host)
  for (const [name, credentials] of image.scram)
    for (const { salt } of credentials.values()) bytes += entryBytes(name, salt)
  for (const [key, { limits }] of image.clientQuotas) bytes += limits.size * entryBytes(key)
  for (const token of image.delegationTokens.values()) bytes += tokenBytes(token)
  return bytes
}

/** The memory that a record adds to the image. A replaced value counts by its difference, and a removal as nothing. */
export function growthOf(record: MetadataRecord, image: MetadataImage, hostedShare: number): number {
  if (record.kind === 'topic') return topicBytes(record.name)
  if (record.kind === 'partition') return partitionBytes(record.replicas.length, hostedShare)
  if (record.kind === 'access-control-entry') return entryBytes(record.resourceName, record.principal, record.host)
  if (record.kind === 'delegation-token') return image.delegationTokens.has(record.tokenId) ? 0 : tokenBytes(record)
  if (record.kind === 'config') {
    const { resourceType, resourceName, name, value } = record
    const old = image.configs.get(resourceKey(resourceType, resourceName))?.get(name) ?? null
    return Math.max(0, configBytes(resourceName, name, value) - configBytes(resourceName, name, old))
  }
  if (record.kind === 'user-scram-credential') {
    const old = image.scram.get(record.name)?.get(record.mechanism)
    return Math.max(0, entryBytes(record.name, record.salt) - (old ? entryBytes(record.name, old.salt) : 0))
  }
  if (record.kind !== 'client-quota' || record.remove) return 0
  const key = quotaEntityKey(Object.fromEntries(record.entity.map((part) => [part.entityType, part.entityName])))
  return image.clientQuotas.get(key)?.limits.has(record.key) === true ? 0 : entryBytes(key)
}

function topicBytes(name: string): number {
  return TOPIC_BYTES + CHARACTER_BYTES * name.length
}

function partitionBytes(replicaCount: number, hostedShare: number): number {
  return PARTITION_BYTES + REPLICA_BYTES * replicaCount * hostedShare
}

function configBytes(resourceName: string, name: string, value: string | null): number {
  return value === null ? 0 : CONFIG_BYTES + CHARACTER_BYTES * (resourceName.length + name.length + value.length)
}

function tokenBytes(token: { owner: string; requester: string; renewers: readonly string[] }): number {
  return entryBytes(token.owner, token.requester, token.renewers.join())
}

function entryBytes(...texts: readonly { readonly length: number }[]): number {
  return texts.reduce<number>((sum, { length }) => sum + CHARACTER_BYTES * length, ENTRY_BYTES)
}
