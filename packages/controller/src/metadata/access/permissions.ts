/** Authorization checks for one request, against one snapshot of the ACLs. */
import type { BrokerConfig } from '@kavka/kernel'
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { Acls } from '../acls/acls-part.ts'
import type { AclOperation, AclResource, AclResourceType } from '../acls/operations.ts'
import { StandardAuthorizer } from '../acls/standard-authorizer.ts'
import type { Requester } from '../acls/standard-authorizer.ts'

export interface Permissions {
  readonly requester: Requester
  may(operation: AclOperation, resource: AclResource): boolean
  /** Whether the operation is allowed on at least one resource of the type. */
  mayWithAny(operation: AclOperation, type: AclResourceType): boolean
}

export type AccessConfig = Pick<BrokerConfig, 'authorizerClassName' | 'superUsers' | 'allowEveryoneIfNoAclFound'>

/** The principal type of the requests that a node sends on its own behalf. No client can authenticate as this type. */
export const NODE_PRINCIPAL = 'Node:'

export function isOfNode({ principal }: { readonly principal: string }): boolean {
  return principal.startsWith(NODE_PRINCIPAL)
}

/**
 * Whether the request is client traffic, which may be rejected under overload. Client traffic includes topic
 * auto-creation, which a node requests on behalf of clients.
 */
export function servesClients(request: { readonly principal: string; readonly apiKey: number }): boolean {
  return !isOfNode(request) || request.apiKey === ApiKey.CreateTopics
}

/** Returns the node ID from the principal of a node's own request. */
export function nodeIdOf({ principal }: { readonly principal: string }): NodeId {
  return Number(principal.slice(NODE_PRINCIPAL.length)) as NodeId
}

/** Returns null if no authorizer is configured. All operations are then allowed. */
export function authorizerOf(config: AccessConfig): StandardAuthorizer | null {
  if (config.authorizerClassName === '') return null
  return new StandardAuthorizer({
    superUsers: new Set(config.superUsers),
    allowEveryoneIfNoAclFound: config.allowEveryoneIfNoAclFound,
  })
}

/** `denied` is called for every failed check. */
export function permissionsOf(
  authorizer: StandardAuthorizer,
  acls: Acls,
  requester: Requester,
  denied: (operation: AclOperation, resource: AclResource) => void = () => {},
): Permissions {
  return {
    requester,
    may(operation, resource) {
      const isAllowed = authorizer.allows(acls, requester, operation, resource)
      if (!isAllowed) denied(operation, resource)
      return isAllowed
    },
    mayWithAny: (operation, type) => authorizer.allowsAny(acls, requester, operation, type),
  }
}
