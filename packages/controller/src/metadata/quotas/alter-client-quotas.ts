/**
 * AlterClientQuotas (49) v0–1. Sets and removes quotas for users, client IDs and IP addresses (KIP-546). Each entity is
 * updated atomically.
 */
import { ErrorCode } from '@kavka/protocol'
import type { AlterClientQuotasRequest, AlterClientQuotasResponse, Encodable } from '@kavka/protocol'
import type { Decision, DecisionContext, PartOutcome } from '../decision.ts'
import { apiError, decided, failedPart, repeatedAmong, withoutRecords } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import { readQuotaEntity } from './quota-entity.ts'
import { checkLimit } from './quota-keys.ts'
import { quotaEntityKey } from './quotas-part.ts'

type Entry = AlterClientQuotasRequest['entries'][number]

export function decideAlterClientQuotas(
  context: DecisionContext,
  { entries, validateOnly }: AlterClientQuotasRequest,
): Decision<Encodable<AlterClientQuotasResponse>> {
  const read = entries.map((entry) => ({ entry, ...readQuotaEntity(entry.entity) }))
  const repeated = repeatedAmong(read.flatMap(({ entity }) => (entity === null ? [] : [quotaEntityKey(entity)])))
  const outcomes = read.map(({ entry, entity, error }): PartOutcome => {
    if (error !== null) return failedPart(error)
    const key = quotaEntityKey(entity)
    const isRepeated = repeated.has(key) || repeatedAmong(entry.ops.map((op) => op.key)).size > 0
    if (isRepeated)
      return failedPart(apiError(ErrorCode.INVALID_REQUEST, `Ignoring duplicate entity ${describe(entry)}`))
    const wrong = entry.ops
      .map((op) => (op.remove ? null : checkLimit(entity, op.key, op.value)))
      .find((one) => one !== null)
    return wrong ? failedPart(wrong) : { records: changes(context, entry, key), error: apiError(ErrorCode.NONE) }
  })
  const results = outcomes.map(({ error }, i) => ({ ...error, entity: entries[i]!.entity }))
  const decision = decided(
    outcomes.flatMap(({ records }) => records),
    { entries: results },
  )
  return validateOnly ? withoutRecords(decision) : decision
}

/** Returns records only for values that actually change. */
function changes({ image }: DecisionContext, { entity, ops }: Entry, entityKey: string): MetadataRecord[] {
  const limits = image.clientQuotas.get(entityKey)?.limits
  return ops
    .filter(({ key, value, remove }) => (remove ? limits?.has(key) === true : limits?.get(key) !== value))
    .map(({ key, value, remove }) => ({ kind: 'client-quota', entity, key, value: remove ? 0 : value, remove }))
}

function describe({ entity }: Entry): string {
  return `ClientQuotaEntity(entries={${entity.map(({ entityType, entityName }) => `${entityType}=${entityName}`).join(', ')}})`
}
