import { BrokerError, describeCredentials, describeQuotas } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { messageOf } from '../../errors/java-exception.ts'
import { formatDouble } from '../../text/format-double.ts'
import { fail } from '../../tool.ts'
import type { DescribeContext } from './describe-resources.ts'
import type { Entities } from './entities.ts'

/** The protocol name and display name of each quota entity type. */
export const quotaEntities = {
  users: { key: 'user', word: 'user-principal' },
  clients: { key: 'client-id', word: 'client-id' },
  ips: { key: 'ip', word: 'ip' },
} as const

/** `--describe` for users, clients and IP addresses: prints quotas and users' SCRAM credentials. */
export async function printQuotas({ client, entities, terminal }: Omit<DescribeContext, 'isWhole'>): Promise<void> {
  for (const { entity, values } of await findQuotas(client, entities)) {
    const words = Object.values(quotaEntities).flatMap(({ key, word }) => {
      const part = entity.find(({ type }) => type === key)
      if (part === undefined) return []
      return part.name === null ? `the default ${word}` : `${word} '${part.name}'`
    })
    terminal.out(
      `Quota configs for ${words.join(', ')} are ${Object.entries(values)
        .map(([key, value]) => `${key}=${formatDouble(value)}`)
        .join(', ')}\n`,
    )
  }
  if (!entities.types.includes('users') || entities.types.includes('clients') || entities.names.includes('')) return
  const results = await describeCredentials(client, entities.names.length === 0 ? null : entities.names)
  for (const { user, errorCode, errorMessage, credentials } of results) {
    if (errorCode === ErrorCode.RESOURCE_NOT_FOUND) continue
    if (errorCode !== 0) {
      terminal.out(
        `Error retrieving SCRAM credential configs for user-principal '${user}': ${messageOf(new BrokerError(errorCode, errorMessage))}\n`,
      )
      continue
    }
    const texts = credentials.map(({ mechanism, iterations }) => `${mechanism}=iterations=${iterations}`)
    terminal.out(`SCRAM credential configs for user-principal '${user}' are ${texts.join(', ')}\n`)
  }
}

/** Returns the quotas of exactly these entity types and names. A type without a name matches all its entities. */
export async function findQuotas(client: KafkaClient, { types, names }: Entities) {
  if (names.length > types.length) fail('More entity names specified than entity types')
  const filter = types.map((type, index) => ({
    type: quotaEntities[type as keyof typeof quotaEntities].key,
    name: names[index] === '' ? null : names[index],
  }))
  return describeQuotas(client, filter, { strict: true })
}
