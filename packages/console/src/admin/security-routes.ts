/** SCRAM users, ACLs and client quotas. */
import { BrokerError, deleteUser, describeUser, listUsers, setUserPassword } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import { ErrorCode } from '@kavka/protocol'
import * as contract from '../contracts/security.ts'
import type { Acl, AclList, QuotaChange } from '../contracts/security.ts'
import { checked } from './checked.ts'
import { READ_TIMEOUT, WRITE_TIMEOUT } from './partitions.ts'

/** The contract lists the values of each ACL field in the order of their protocol codes. */
const { shape } = contract.createAcl.body
const resourceTypes = codes(shape.resourceType.options, 2)
const patternTypes = codes(shape.patternType.options, 3)
const operations = codes(shape.operation.options, 2)
const permissions = codes(['DENY', 'ALLOW'] as const, 2)
const ANY = 1

function codes<Name>(names: readonly Name[], first: number) {
  return { codeOf: (name: Name) => names.indexOf(name) + first, nameOf: (code: number) => names[code - first]! }
}

async function listAcls(kafka: KafkaClient): Promise<AclList> {
  const names = { resourceNameFilter: null, principalFilter: null, hostFilter: null }
  const filter = { ...names, resourceTypeFilter: ANY, patternTypeFilter: ANY, operation: ANY, permissionType: ANY }
  try {
    const { resources } = await kafka.toAnyBroker('DescribeAcls', filter, READ_TIMEOUT)
    const acls = resources.flatMap(({ resourceType, resourceName, patternType, acls: entries }) =>
      entries.map(({ principal, host, operation, permissionType }): Acl => ({
        principal,
        host,
        resourceType: resourceTypes.nameOf(resourceType),
        resourceName,
        patternType: patternTypes.nameOf(patternType),
        operation: operations.nameOf(operation),
        permission: permissions.nameOf(permissionType),
      })),
    )
    return { enabled: true, acls }
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.SECURITY_DISABLED) return { enabled: false, acls: [] }
    throw error
  }
}

function encoded(acl: Acl) {
  return {
    resourceType: resourceTypes.codeOf(acl.resourceType),
    resourceName: acl.resourceName,
    resourcePatternType: patternTypes.codeOf(acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: operations.codeOf(acl.operation),
    permissionType: permissions.codeOf(acl.permission),
  }
}

export const securityRoutes = [
  route({
    ...contract.listUsers,
    handle: async ({ kafka }) => ({
      users: (await listUsers(kafka)).map(({ user, credentials }) => ({ name: user, credentials: [...credentials] })),
    }),
  }),
  route({
    ...contract.setUser,
    handle: async ({ kafka, params, body: { mechanism, password } }) => {
      await setUserPassword(kafka, await describeUser(kafka, params.user), { password, mechanisms: [mechanism] })
      return { ok: true } as const
    },
  }),
  route({
    ...contract.deleteUser,
    handle: async ({ kafka, params }) => {
      await deleteUser(kafka, params.user)
      return { ok: true } as const
    },
  }),
  route({ ...contract.listAcls, handle: ({ kafka }) => listAcls(kafka) }),
  route({
    ...contract.createAcl,
    handle: async ({ kafka, body }) =>
      checked((await kafka.toAnyBroker('CreateAcls', { creations: [encoded(body)] }, WRITE_TIMEOUT)).results),
  }),
  route({
    ...contract.deleteAcl,
    handle: async ({ kafka, body }) => {
      const { resourceType, resourcePatternType, operation, permissionType } = encoded(body)
      const filter = {
        resourceTypeFilter: resourceType,
        resourceNameFilter: body.resourceName,
        patternTypeFilter: resourcePatternType,
        principalFilter: body.principal,
        hostFilter: body.host,
        operation,
        permissionType,
      }
      const { filterResults } = await kafka.toAnyBroker('DeleteAcls', { filters: [filter] }, WRITE_TIMEOUT)
      checked(filterResults)
      const { matchingAcls } = filterResults[0]!
      if (matchingAcls.length === 0) throw new HttpError(404, 'RESOURCE_NOT_FOUND', 'No such ACL exists')
      return checked(matchingAcls)
    },
  }),
  route({
    ...contract.listQuotas,
    handle: async ({ kafka }) => {
      const { entries } = await kafka.toAnyBroker('DescribeClientQuotas', { components: [] }, READ_TIMEOUT)
      const quotas = (entries ?? []).map(({ entity, values }) => ({
        entity: entity.map(({ entityType, entityName }) => ({
          type: entityType as QuotaChange['entity'][number]['type'],
          name: entityName,
        })),
        values: Object.fromEntries(values.map(({ key, value }) => [key, value])),
      }))
      return { quotas }
    },
  }),
  route({
    ...contract.alterQuota,
    handle: async ({ kafka, body }) => {
      const entity = body.entity.map(({ type, name }) => ({ entityType: type, entityName: name }))
      const ops = Object.entries(body.values).map(([key, value]) => ({
        key,
        value: value ?? 0,
        remove: value === null,
      }))
      return checked(
        (await kafka.toAnyBroker('AlterClientQuotas', { entries: [{ entity, ops }] }, WRITE_TIMEOUT)).entries,
      )
    },
  }),
]
