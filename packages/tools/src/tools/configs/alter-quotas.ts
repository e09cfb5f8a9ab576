import { alterQuotas } from '@kavka/client'
import { fail } from '../../tool.ts'
import type { AlterContext } from './alter-resource.ts'
import { findQuotas, quotaEntities } from './describe-quotas.ts'
import { changeCredentials } from './scram-credentials.ts'

const clientQuotas = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate']
const ipQuotas = ['connection_creation_rate']
const scramKeys = ['SCRAM-SHA-256', 'SCRAM-SHA-512']

/** `--alter` for users, clients and IP addresses: changes quotas or a user's SCRAM credentials. */
export async function alterQuotasOrCredentials(given: AlterContext): Promise<void> {
  const {
    entities: { types, names },
    changes,
  } = given
  const [added, removed] = [[...changes.set.keys()], changes.remove]
  if (types[0] === 'ips') {
    const unknown = [...added, ...removed].filter((key) => !ipQuotas.includes(key))
    if (unknown.length > 0)
      fail(
        `Only connection quota configs can be added for 'ips' using --bootstrap-server. Unexpected config names: ${unknown.join(',')}`,
      )
    return changeQuotas(given)
  }
  const isForClients = types[0] === 'clients' || types.length === 2
  const kinds = isForClients ? 'quota' : 'quota and SCRAM credential'
  const isAllowed = (key: string) => clientQuotas.includes(key) || (!isForClients && scramKeys.includes(key))
  const unexpected = (keys: readonly string[]) =>
    keys
      .filter((key) => !isAllowed(key))
      .toSorted((a, b) => Number(scramKeys.includes(a)) - Number(scramKeys.includes(b)))
  const who = `'${isForClients ? 'clients' : 'users'}' using --bootstrap-server. Unexpected config names`
  if (unexpected(added).length > 0)
    fail(`Only ${kinds} configs can be added for ${who}: Set(${unexpected(added).join(', ')})`)
  if (unexpected(removed).length > 0)
    fail(`Only ${kinds} configs can be deleted for ${who}: ArrayBuffer(${unexpected(removed).join(', ')})`)
  const isOfCredentials = [...added, ...removed].some((key) => scramKeys.includes(key))
  if (!isOfCredentials) return changeQuotas(given)
  if (names.includes(''))
    fail(
      'The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.',
    )
  if ([...added, ...removed].some((key) => clientQuotas.includes(key))) {
    fail("Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.")
  }
  return changeCredentials(given.client, names[0]!, changes)
}

async function changeQuotas({ client, entities, changes }: AlterContext): Promise<void> {
  const before = Object.keys((await findQuotas(client, entities))[0]?.values ?? {})
  const unknown = changes.remove.filter((key) => !before.includes(key))
  if (unknown.length > 0) fail(`Invalid config(s): ${unknown.join(',')}`)
  const entity = entities.types.map((type, index) => ({
    type: quotaEntities[type as keyof typeof quotaEntities].key,
    name: entities.names[index] || null,
  }))
  await alterQuotas(client, entity, [
    ...[...changes.set].map(([key, value]) => [key, parseQuota(key, value)] as const),
    ...changes.remove.map((key) => [key, null] as const),
  ])
}

function parseQuota(key: string, text: string): number {
  const value = text.trim() === '' ? Number.NaN : Number(text)
  return Number.isNaN(value) ? fail(`Cannot parse quota configuration value for ${key}: ${text}`) : value
}
