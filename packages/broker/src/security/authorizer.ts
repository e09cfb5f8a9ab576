import { CLUSTER_RESOURCE, permissionsOf } from '@kavka/controller'
import type {
  AclOperation,
  AclResource,
  AclResourceType,
  AuditTrail,
  MetadataImage,
  Permissions,
  StandardAuthorizer,
} from '@kavka/controller'
import { principalText } from '@kavka/network'
import type { RequestContext } from '@kavka/network'

export type { AclOperation, AclResource, AclResourceType } from '@kavka/controller'

/** Authorizes requests. The controller authorizes forwarded requests. */
export interface Authorizer {
  authorize(context: RequestContext, operation: AclOperation, resource: AclResource): boolean
  /** Whether the operation is allowed on at least one resource of the type. */
  authorizeAny(context: RequestContext, operation: AclOperation, type: AclResourceType): boolean
}

/** The name of the cluster resource. */
export const CLUSTER = CLUSTER_RESOURCE.name

/** Authorizes against the ACLs in this node's metadata. Authenticated cluster nodes are allowed everything. */
export function aclAuthorizer(
  authorizer: StandardAuthorizer,
  image: () => MetadataImage,
  audit: AuditTrail,
): Authorizer {
  /** A one-entry cache is enough, because the checks of one request are consecutive. */
  let last: {
    readonly context: RequestContext
    readonly acls: MetadataImage['acls']
    readonly permissions: Permissions
  } | null = null
  return {
    authorize: (context, operation, resource) => isTrusted(context) || permissionsNow(context).may(operation, resource),
    authorizeAny: (context, operation, type) =>
      isTrusted(context) || permissionsNow(context).mayWithAny(operation, type),
  }

  /**
   * A broker needs only the ClusterAction permission. That permission also covers writing dead-letter records and
   * looking up end offsets.
   */
  function isTrusted(context: RequestContext): boolean {
    if (context.principal.type === 'Node') return true
    return context.isFromBroker === true && permissionsNow(context).may('ClusterAction', CLUSTER_RESOURCE)
  }

  function permissionsNow(context: RequestContext): Permissions {
    const { acls } = image()
    if (last?.context !== context || last.acls !== acls)
      last = { context, acls, permissions: permissionsFor(context, acls) }
    return last.permissions
  }

  function permissionsFor(context: RequestContext, acls: MetadataImage['acls']): Permissions {
    const asker = { principal: principalText(context.principal), host: context.clientHost }
    return permissionsOf(authorizer, acls, asker, (operation, resource) => audit.denied(context, operation, resource))
  }
}

export function auditedRequest(context: RequestContext): Parameters<AuditTrail['changed']>[0] {
  const { apiKey, clientId, clientHost } = context
  return { apiKey, clientId, clientHost, principal: principalText(context.principal) }
}
