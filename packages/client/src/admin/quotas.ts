/** Reads and changes client quotas. */
import type { AlterClientQuotasRequest } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { throwFirstError } from '../errors.ts'
import type { AdminOptions } from './admin-options.ts'

/** A null name is the default entity of its type. */
export type QuotaEntity = readonly { readonly type: string; readonly name: string | null }[]

export interface Quota {
  readonly entity: QuotaEntity
  readonly values: Readonly<Record<string, number>>
}

const MATCH = { EXACT: 0, DEFAULT: 1, ANY: 2 } as const

/** A part without a name matches all entities of its type. Unless `strict`, entities may have further parts. */
export async function describeQuotas(
  client: KafkaClient,
  filter: readonly { readonly type: string; readonly name?: string | null | undefined }[],
  { strict = false, ...call }: AdminOptions & { readonly strict?: boolean } = {},
): Promise<Quota[]> {
  const components = filter.map(({ type, name }) => ({
    entityType: type,
    matchType: name === undefined ? MATCH.ANY : name === null ? MATCH.DEFAULT : MATCH.EXACT,
    match: name ?? null,
  }))
  const { entries } = await client.toAnyBroker('DescribeClientQuotas', { components, strict }, call)
  return (entries ?? []).map(({ entity, values }) => ({
    entity: entity.map(({ entityType, entityName }) => ({ type: entityType, name: entityName })),
    values: Object.fromEntries(values.map(({ key, value }) => [key, value])),
  }))
}

/** A null value deletes the quota. */
type QuotaChanges = readonly (readonly [key: string, value: number | null])[]

export async function alterQuotas(
  client: KafkaClient,
  entity: QuotaEntity,
  changes: QuotaChanges,
  options: AdminOptions = {},
): Promise<void> {
  const request = alterQuotasRequest(entity, changes)
  throwFirstError((await client.toController('AlterClientQuotas', request, options)).entries)
}

export function alterQuotasRequest(entity: QuotaEntity, changes: QuotaChanges): AlterClientQuotasRequest {
  const entry = {
    entity: entity.map(({ type, name }) => ({ entityType: type, entityName: name })),
    ops: changes.map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
  }
  return { entries: [entry], validateOnly: false }
}
