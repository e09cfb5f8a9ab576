/** SCRAM users, ACLs and client quotas. */
import { BrokerError, describeQuotas, listAcls, listUsers } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import type { RouteContext } from '@kavka/http'
import {
  alterQuotasChange,
  createAclsChange,
  deleteAclsChange,
  deleteUsersChange,
  setUsersChange,
} from '@kavka/operations'
import type { Caller, UserPassword, UsersInput } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import * as contract from '../contracts/security.ts'
import type { Acl, AclList, QuotaList, ScramMechanism } from '../contracts/security.ts'
import { changeRoutes } from './change-routes.ts'
import { READ_TIMEOUT } from './partitions.ts'

type Requester = Pick<RouteContext, 'principal' | 'clientHost'>

const DONE = { ok: true } as const

function callerOf({ principal, clientHost }: Requester): Caller {
  return { principal: `${principal.type}:${principal.name}`, host: clientHost }
}

function passwordInput(
  context: Requester & { readonly body: { readonly mechanism: ScramMechanism; readonly password: string } },
  name: string,
  mode: UserPassword['mode'],
): UsersInput {
  const { mechanism, password } = context.body
  return { users: [{ name, mode, password, mechanisms: [mechanism] }], caller: callerOf(context) }
}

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
  ...changeRoutes({
    ...contract.createUser,
    change: setUsersChange,
    inputOf: (context) => passwordInput(context, context.body.name, 'create'),
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.setUser,
    change: setUsersChange,
    inputOf: (context) => passwordInput(context, context.params.user, 'upsert'),
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.deleteUser,
    change: deleteUsersChange,
    inputOf: (context) => ({ names: [context.params.user], caller: callerOf(context) }),
    responseOf: () => DONE,
  }),
  route({ ...contract.listAcls, handle: ({ kafka }) => aclList(kafka) }),
  ...changeRoutes({
    ...contract.createAcl,
    change: createAclsChange,
    inputOf: (context) => ({ acls: [context.body], caller: callerOf(context) }),
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.deleteAcl,
    change: deleteAclsChange,
    inputOf: (context) => ({ acls: [context.body], caller: callerOf(context) }),
    responseOf: (deleted) => {
      if (deleted === 0) throw new HttpError(404, 'RESOURCE_NOT_FOUND', 'No such ACL exists')
      return DONE
    },
  }),
  route({
    ...contract.listQuotas,
    handle: async ({ kafka }) => ({ quotas: (await describeQuotas(kafka, [], READ_TIMEOUT)) as QuotaList['quotas'] }),
  }),
  ...changeRoutes({
    ...contract.alterQuota,
    change: alterQuotasChange,
    inputOf: ({ body }) => ({ quotas: [body] }),
    responseOf: () => DONE,
  }),
]
