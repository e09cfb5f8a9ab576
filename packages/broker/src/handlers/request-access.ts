/**
 * The broker's only authorization point for client requests. A handler's `access` lists the permissions that the whole
 * request needs. If one is missing, the handler is not called. The last type parameter of `ApiHandler` lists the
 * permissions that the handler checks per resource (for example, per topic) by calling `may`.
 */
import { ErrorCode } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import type { AclResourceType, Authorizer } from '../security/authorizer.ts'
import { ANY_NAME, mayAll, partsOf } from '../security/permission.ts'
import type { May, Permission } from '../security/permission.ts'
import type { ApiHandler, HandlerResult } from './handler.ts'

const errors: Readonly<Record<AclResourceType, number>> = {
  Topic: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  Group: ErrorCode.GROUP_AUTHORIZATION_FAILED,
  Cluster: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  TransactionalId: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  DelegationToken: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  User: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
}

/** Authorizes the request and calls its handler. Without an authorizer, everything is allowed. */
export function answerTo<Request, Response, Services, Asked extends Permission>(
  handler: ApiHandler<Request, Response, Services, Asked>,
  request: Request,
  context: RequestContext,
  services: Services,
  authorizer: Authorizer | null,
): HandlerResult<Response> | Promise<HandlerResult<Response>> {
  if (authorizer === null) return handler.handle(request, context, services, mayAll)
  const may: May<Permission> = (permission, name) => {
    const { operation, type } = partsOf(permission)
    return name === ANY_NAME
      ? authorizer.authorizeAny(context, operation, type)
      : authorizer.authorize(context, operation, { type, name })
  }
  const { access } = handler
  const lacking = access?.needs(request, context).find(([permission, name]) => !may(permission, name))
  if (access === undefined || lacking === undefined) return handler.handle(request, context, services, may)
  return { kind: 'response', body: access.refused(errors[partsOf(lacking[0]).type], request, context) }
}
