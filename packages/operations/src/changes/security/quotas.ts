/** Sets and deletes client quotas. */
import { alterQuotasRequest, BrokerError, ClientError, describeQuotas } from '@kavka/client'
import type { Quota, QuotaEntity } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { counted } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal } from '../plan.ts'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { clientFailure, unreadText } from './acl-evidence.ts'
import { batchesOf } from './batches.ts'

export interface QuotaAlteration {
  readonly entity: QuotaEntity
  /** Null deletes a quota. The entity's other quotas are kept. */
  readonly values: Readonly<Record<string, number | null>>
}

export interface QuotasInput {
  readonly quotas: readonly QuotaAlteration[]
}

export interface QuotaEvidence {
  /** Null if they could not be read. */
  readonly existing: readonly Quota[] | null
  readonly unknown: readonly string[]
}

/** The unit of each quota. */
const CLIENT_QUOTAS: ReadonlyMap<string, string> = new Map([
  ['producer_byte_rate', ' bytes/s'],
  ['consumer_byte_rate', ' bytes/s'],
  ['request_percentage', '%'],
  ['controller_mutation_rate', ' partitions/s'],
])
const IP_QUOTAS: ReadonlyMap<string, string> = new Map([['connection_creation_rate', ' connections/s']])

export const alterQuotasChange: Change<QuotasInput, QuotaEvidence, readonly QuotaAlteration[], void> = {
  async read(client, _, isShown) {
    const found = isShown ? await describeQuotas(client, [], READ_TIMEOUT).catch(clientFailure) : null
    return found instanceof ClientError
      ? { existing: null, unknown: [unreadText('the existing quotas', found)] }
      : { existing: found, unknown: [] }
  },

  plan({ quotas }, { existing, unknown }) {
    // The controller rejects a request that names an entity twice.
    const steps = Array.from(Map.groupBy(quotas, ({ entity }) => quotaEntityKey(entity)).values(), (same) => ({
      entity: same[0]!.entity,
      values: Object.fromEntries(same.flatMap(({ values }) => Object.entries(values))),
    }))
    const refusals = steps
      .flatMap((step) => [...problemsOf(step)])
      .map((text): Refusal => ({ code: 'INVALID_REQUEST', text }))
    const current = new Map(existing?.map(({ entity, values }) => [quotaEntityKey(entity), values]))
    const effectsOfStep = (step: QuotaAlteration): Effect[] => [
      ...effectsOf(step, existing === null ? null : (current.get(quotaEntityKey(step.entity)) ?? {})),
    ]
    const subject = steps.length === 1 ? quotaEntityText(steps[0]!.entity) : counted(steps.length, 'client')
    const effects = refusals.length > 0 ? [] : steps.flatMap(effectsOfStep)
    return { summary: `Change the quotas of ${subject}`, targets: [], effects, unknown, refusals, steps }
  },

  async apply(client, steps) {
    for (const batch of batchesOf(steps)) {
      const entries = batch.flatMap(({ entity, values }) => alterQuotasRequest(entity, Object.entries(values)).entries)
      const response = await client.toController('AlterClientQuotas', { entries, validateOnly: false })
      const failed = response.entries.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
      if (failed === undefined) continue
      const entity = failed.entity.map(({ entityType, entityName }) => ({ type: entityType, name: entityName }))
      const reason = failed.errorMessage || new BrokerError(failed.errorCode, null).message
      throw new BrokerError(failed.errorCode, `${quotaEntityText(entity)}: ${reason}`)
    }
  },
}

export function quotaEntityText(entity: QuotaEntity): string {
  return entity.map(({ type, name }) => `${type}=${name ?? '<default>'}`).join(',')
}

/** Does not depend on the order of the parts. */
export function quotaEntityKey(entity: QuotaEntity): string {
  return JSON.stringify(entity.map(({ type, name }) => JSON.stringify([type, name])).toSorted())
}

function unitsOf(entity: QuotaEntity): ReadonlyMap<string, string> {
  return entity.some(({ type }) => type === 'ip') ? IP_QUOTAS : CLIENT_QUOTAS
}

/** A quota that can never apply can still be deleted. */
function* problemsOf({ entity, values }: QuotaAlteration): Iterable<string> {
  const [units, subject] = [unitsOf(entity), quotaEntityText(entity)]
  const limits = Object.entries(values).filter((pair): pair is [string, number] => pair[1] !== null)
  if (limits.length === 0) return
  if (units === IP_QUOTAS && entity.length > 1) yield 'An IP quota cannot be combined with a user or client ID.'
  const user = entity.find(({ type }) => type === 'user')?.name ?? ''
  if (user !== user.trim()) yield `Invalid user '${user}': remove the surrounding spaces.`
  if (/^user:/i.test(user)) yield `Invalid user '${user}': a quota takes the name without a type; use ${user.slice(5)}.`
  for (const [key, value] of limits) {
    if (!units.has(key)) yield `Invalid quota ${key} for ${subject}: expected ${[...units.keys()].join(', ')}.`
    else if (!(Number.isFinite(value) && value > 0)) yield `Quota ${key} of ${subject} must be greater than 0.`
    else if (/_byte_|connection/.test(key) && !Number.isInteger(value))
      yield `Quota ${key} of ${subject} cannot be a fractional value.`
  }
}

function* effectsOf({ entity, values }: QuotaAlteration, current: Quota['values'] | null): Iterable<Effect> {
  const subject = quotaEntityText(entity)
  for (const [key, value] of Object.entries(values)) {
    const [before, unit] = [current?.[key], unitsOf(entity).get(key) ?? '']
    if (current !== null && (before ?? null) === value) continue
    const was = before === undefined ? '' : ` (now ${before}${unit})`
    if (value === null) {
      yield {
        kind: 'deletes',
        text: `Deletes ${key} of ${subject}${was}. A less specific quota applies, if one exists.`,
      }
      continue
    }
    const clients = entity.some(({ name }) => name === null)
      ? 'every client without a more specific quota'
      : 'its clients'
    const throttling = before !== undefined && before < value ? '' : ` Each broker throttles ${clients} above that.`
    const text = `Sets ${key} of ${subject} to ${value}${unit}${was}.${throttling}`
    yield { kind: before === undefined ? 'creates' : 'changes', text }
  }
}
