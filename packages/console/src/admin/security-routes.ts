/** SCRAM users, ACLs and client quotas. */
import {
  alterQuotas,
  BrokerError,
  createAcls,
  deleteAcls,
  deleteUser,
  describeQuotas,
  describeUser,
  listAcls,
  listUsers,
  setUserPassword,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import { ErrorCode } from '@kavka/protocol'
import * as contract from '../contracts/security.ts'
import type { Acl, AclList, QuotaList } from '../contracts/security.ts'
import { checked } from './checked.ts'
import { READ_TIMEOUT, WRITE_TIMEOUT } from './partitions.ts'

async function aclList(kafka: KafkaClient): Promise<AclList> {
  try {
    // Stored ACLs have none of the values that only filters use, such as ANY.
    return { enabled: true, acls: (await listAcls(kafka, {}, READ_TIMEOUT)) as Acl[] }
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.SECURITY_DISABLED) return { enabled: false, acls: [] }
    throw error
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
  route({ ...contract.listAcls, handle: ({ kafka }) => aclList(kafka) }),
  route({
    ...contract.createAcl,
    handle: async ({ kafka, body }) => checked(await createAcls(kafka, [body], WRITE_TIMEOUT)),
  }),
  route({
    ...contract.deleteAcl,
    handle: async ({ kafka, body }) => {
      const outcomes = await deleteAcls(kafka, [body], WRITE_TIMEOUT)
      const done = checked(outcomes)
      if (outcomes[0]!.matches === 0) throw new HttpError(404, 'RESOURCE_NOT_FOUND', 'No such ACL exists')
      return done
    },
  }),
  route({
    ...contract.listQuotas,
    handle: async ({ kafka }) => ({ quotas: (await describeQuotas(kafka, [], READ_TIMEOUT)) as QuotaList['quotas'] }),
  }),
  route({
    ...contract.alterQuota,
    handle: async ({ kafka, body }) => {
      await alterQuotas(kafka, body.entity, Object.entries(body.values), WRITE_TIMEOUT)
      return { ok: true } as const
    },
  }),
]
