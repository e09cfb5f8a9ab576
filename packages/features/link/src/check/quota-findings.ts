/** Finds the source's quotas that can throttle the link's own requests. Pure. */
import type { KafkaClient, QuotaEntity } from '@kavka/client'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'
import { saslUserOf } from '../source/access-entries.ts'
import type { QuotaValue } from '../source/access-entries.ts'

const KEYS = ['consumer_byte_rate', 'request_percentage']

/** The link's name, and the principal of a certificate or token, are unknown. Another quota may apply to them. */
export function quotaFindings(quotas: readonly QuotaValue[], source: KafkaClient): LinkFinding[] {
  const { securityProtocol, clientId } = source.config
  const user = securityProtocol === 'PLAINTEXT' ? 'ANONYMOUS' : saslUserOf(source)
  const matching = quotas
    .filter(({ entity }) =>
      entity.every(({ type, name }) => name === null || name === (type === 'user' ? user : clientId)),
    )
    .toSorted((one, other) => precedenceOf(other.entity) - precedenceOf(one.entity))
  return KEYS.flatMap((key) => matching.find((quota) => quota.key === key) ?? []).map(({ entity, key, value }) => {
    const owner = entity.map(({ type, name }) => (name === null ? `the default ${type}` : `${type} ${name}`))
    return linkFinding(
      entity.every(({ name }) => name === null) ? 'capacity' : 'info',
      'quotas',
      `The source's quota ${key}=${value} for ${owner.join(' and ')} can throttle the link. To copy faster, give the link's user a higher quota in the source`,
    )
  })
}

/** Kafka prefers a user to a client ID, and a name to the default. */
function precedenceOf(entity: QuotaEntity): number {
  return entity.reduce((sum, { type, name }) => sum + (type === 'user' ? 3 : 1) * (name === null ? 1 : 2), 0)
}
