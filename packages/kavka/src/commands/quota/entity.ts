/** Derives a quota entity and quota values from a command line. */
import type { QuotaEntity } from '@kavka/client'
import { pairsOf } from '../../session/client-options.ts'
import { expandUnits } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'

export interface EntityOptions {
  readonly user?: string
  readonly defaultUser?: true
  readonly clientId?: string
  readonly defaultClientId?: true
  readonly ip?: string
  readonly defaultIp?: true
}

/** Empty if no entity option is given. */
export function entityOf(options: EntityOptions): QuotaEntity {
  const part = (type: string, name: string | undefined, isDefault: true | undefined): QuotaEntity => {
    if (name !== undefined && isDefault === true)
      throw new UsageError(`kavka: --${type} cannot be combined with --default-${type}`)
    return name === undefined && isDefault === undefined ? [] : [{ type, name: name ?? null }]
  }
  const client = [
    ...part('user', options.user, options.defaultUser),
    ...part('client-id', options.clientId, options.defaultClientId),
  ]
  const ip = part('ip', options.ip, options.defaultIp)
  if (ip.length > 0 && client.length > 0)
    throw new UsageError('kavka: an IP quota cannot be combined with a user or client ID')
  return [...client, ...ip]
}

export function requiredEntity(options: EntityOptions): QuotaEntity {
  const entity = entityOf(options)
  if (entity.length === 0)
    throw new UsageError('kavka: specify --user, --client-id or --ip, or a default such as --default-user')
  return entity
}

export function quotaValues(settings: readonly string[]): Record<string, number> {
  return Object.fromEntries(
    Object.entries(expandUnits(pairsOf(settings, 'the quota'))).map(([key, text]) => {
      const value = Number(text)
      if (!Number.isFinite(value) || value <= 0)
        throw new UsageError(`kavka: ${key} must be a positive number, not '${text}'`)
      return [key, value]
    }),
  )
}
