/** Notes on declarations that can be applied, but do not work as they read. */
import { describeUsers, listGroups, listUsers, noneIfFailed } from '@kavka/client'
import type { Acl, KafkaClient } from '@kavka/client'
import type { Effect } from '@kavka/operations'
import { OPTIONAL } from './cluster-state.ts'
import type { Declaration } from './declaration.ts'
import { remark } from './stage.ts'
import type { Stage } from './stage.ts'

export async function groupTypeRemark(client: KafkaClient, { queues }: Declaration): Promise<Stage> {
  const groups = queues.length === 0 ? [] : await listGroups(client, OPTIONAL).catch(noneIfFailed)
  const types = new Map(groups.map(({ groupId, type }) => [groupId, type.toLowerCase()]))
  const unknown = queues.flatMap(({ name }) => {
    const type = types.get(name)
    if (!type || type === 'share') return []
    return `Queue ${name} is a ${type} group in the cluster, not a share group. Queue settings and dead-letter topics do not apply to it. Rename the queue, or delete the group.`
  })
  return remark({ unknown })
}

/** Says nothing in a cluster without SCRAM, where no user has credentials. */
export async function credentialsRemark(
  client: KafkaClient,
  { users }: Declaration,
  newAcls: readonly Acl[],
): Promise<Stage> {
  const granted = new Set(newAcls.filter((acl) => acl.permission === 'ALLOW').map((acl) => acl.principal))
  const names = users.flatMap(({ name, principal, password }) =>
    name === null || name === '*' || name === 'ANONYMOUS' || password !== undefined || !granted.has(principal)
      ? []
      : name,
  )
  if (names.length === 0) return remark({})
  const usesScram =
    (client.config.securityProtocol.startsWith('SASL') && client.config.saslMechanism.startsWith('SCRAM')) ||
    users.some(({ password }) => password !== undefined && 'value' in password) ||
    (await listUsers(client).catch(noneIfFailed)).length > 0
  const found = usesScram ? await describeUsers(client, names).then((all) => all.users, noneIfFailed) : []
  const effects = found
    .filter(({ credentials }) => credentials.length === 0)
    .map(({ user }): Effect => {
      const text = `User ${user} gets ACLs, but has no SCRAM credentials. Declare its password, unless it authenticates in another way.`
      return { kind: 'affects', text }
    })
  return remark({ effects })
}
