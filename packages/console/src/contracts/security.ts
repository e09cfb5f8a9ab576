import * as z from 'zod'
import { done, resourceName } from './fields.ts'

const mechanism = z.enum(['SCRAM-SHA-256', 'SCRAM-SHA-512'])
const userList = z.object({
  users: z.array(z.object({ name: z.string(), credentials: z.array(z.object({ mechanism, iterations: z.number() })) })),
})
const newCredential = z.object({ mechanism, password: z.string().min(1).max(1_024) })

const acl = z.object({
  principal: resourceName,
  host: resourceName,
  resourceType: z.enum(['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER']),
  /** `kafka-cluster` for the cluster. */
  resourceName,
  patternType: z.enum(['LITERAL', 'PREFIXED']),
  operation: z.enum([
    'ALL',
    'READ',
    'WRITE',
    'CREATE',
    'DELETE',
    'ALTER',
    'DESCRIBE',
    'CLUSTER_ACTION',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'IDEMPOTENT_WRITE',
    'CREATE_TOKENS',
    'DESCRIBE_TOKENS',
    'TWO_PHASE_COMMIT',
  ]),
  permission: z.enum(['ALLOW', 'DENY']),
})
/** `enabled` is false if the cluster has no authorizer. */
const aclList = z.object({ enabled: z.boolean(), acls: z.array(acl) })

/** A null name is the default entity of its type. */
const entity = z
  .array(z.object({ type: z.enum(['user', 'client-id', 'ip']), name: z.string().nullable() }))
  .min(1)
  .max(2)
const quotaList = z.object({ quotas: z.array(z.object({ entity, values: z.record(z.string(), z.number()) })) })
/** A null value removes the quota. */
const quotaChange = z.object({ entity, values: z.record(resourceName, z.number().nullable()) })

const params = z.object({ user: resourceName })
export const listUsers = { method: 'GET', path: '/users', summary: 'List SCRAM users', response: userList } as const
export const createUser = {
  method: 'POST',
  path: '/users',
  summary: 'Create a SCRAM user, unless it exists',
  body: newCredential.extend({ name: resourceName }),
  response: done,
  status: 201,
} as const
export const setUser = {
  method: 'PUT',
  path: '/users/:user',
  summary: 'Create a SCRAM user, or change its password for all of its mechanisms',
  params,
  body: newCredential,
  response: done,
} as const
export const deleteUser = {
  method: 'DELETE',
  path: '/users/:user',
  summary: 'Delete all SCRAM credentials of a user',
  params,
  response: done,
} as const
export const listAcls = { method: 'GET', path: '/acls', summary: 'List ACLs', response: aclList } as const
export const createAcl = {
  method: 'POST',
  path: '/acls',
  summary: 'Create an ACL',
  body: acl,
  response: done,
  status: 201,
} as const
export const deleteAcl = {
  method: 'POST',
  path: '/acls/delete',
  summary: 'Delete an ACL',
  body: acl,
  response: done,
} as const
export const listQuotas = {
  method: 'GET',
  path: '/quotas',
  summary: 'List client quotas',
  response: quotaList,
} as const
export const alterQuota = {
  method: 'PATCH',
  path: '/quotas',
  summary: 'Set or remove client quotas',
  body: quotaChange,
  response: done,
} as const

export type ScramMechanism = z.infer<typeof mechanism>
export type UserList = z.infer<typeof userList>
export type Acl = z.infer<typeof acl>
export type AclList = z.infer<typeof aclList>
export type QuotaList = z.infer<typeof quotaList>
export type QuotaChange = z.infer<typeof quotaChange>
