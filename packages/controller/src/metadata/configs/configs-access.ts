/**
 * Authorizes config changes. Topics and groups need AlterConfigs on the resource. All other types need it on the
 * cluster.
 */
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { AlterConfigsResponse, Encodable } from '@kavka/protocol'
import { admitted, sorted } from '../access/api-access.ts'
import type { Admission } from '../access/api-access.ts'
import type { Permissions } from '../access/permissions.ts'
import { CLUSTER_RESOURCE } from '../acls/operations.ts'
import type { AclResource } from '../acls/operations.ts'
import { apiError } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { deadLetterDenial } from './dead-letter-access.ts'
import type { GroupConfigChange } from './dead-letter-access.ts'

interface WireResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** For both AlterConfigs and IncrementalAlterConfigs. */
export function alterConfigsAccess<Request extends { readonly resources: readonly ChangedResource[] }>(
  request: Request,
  permissions: Permissions,
  image: MetadataImage,
): Admission<Request, Encodable<AlterConfigsResponse>> {
  const { allowed, refused } = sorted(request.resources, refusals(request.resources, permissions, image))
  return admitted({ ...request, resources: allowed }, ({ responses = [], ...response }) => {
    return { ...response, responses: inRequestOrder(request.resources, [...responses, ...refused]) }
  })
}

/** Restores the request order, which the forwarding broker relies on. */
function inRequestOrder<Result extends Encodable<WireResource>>(
  resources: readonly WireResource[],
  answers: readonly Result[],
): Result[] {
  const keyOf = ({ resourceType, resourceName }: Encodable<WireResource>): string => `${resourceType}:${resourceName}`
  const byKey = new Map(answers.map((answer) => [keyOf(answer), answer]))
  return resources.map((resource) => byKey.get(keyOf(resource))!)
}

type Refusal = WireResource & ReturnType<typeof apiError>
type ChangedResource = WireResource & { readonly configs: readonly GroupConfigChange[] }

/**
 * If the request names a group twice, the response has only one result for the group. Both entries are therefore denied
 * together.
 */
function refusals(
  resources: readonly ChangedResource[],
  permissions: Permissions,
  image: MetadataImage,
): (resource: WireResource) => Refusal | null {
  const denied = new Map<string, Refusal>()
  for (const resource of resources) {
    const { resourceType, resourceName, configs } = resource
    if (resourceType !== ConfigResourceType.GROUP) continue
    const refusal = refusalOf(resource, permissions)
    const reason = refusal === null ? deadLetterDenial(resourceName, configs, permissions, image) : null
    if (refusal !== null) denied.set(resourceName, refusal)
    if (reason === null) continue
    denied.set(resourceName, { resourceType, resourceName, ...apiError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, reason) })
  }
  return (resource) => {
    const isGroup = resource.resourceType === ConfigResourceType.GROUP
    return isGroup ? (denied.get(resource.resourceName) ?? null) : refusalOf(resource, permissions)
  }
}

function refusalOf({ resourceType, resourceName }: WireResource, permissions: Permissions): Refusal | null {
  const [resource, errorCode] = guardedBy(resourceType, resourceName)
  return permissions.may('AlterConfigs', resource)
    ? null
    : { resourceType, resourceName, ...apiError(errorCode, 'Authorization failed.') }
}

/** Returns the ACL resource to authorize and the error code for a denial. */
function guardedBy(resourceType: number, name: string): readonly [AclResource, number] {
  if (resourceType === ConfigResourceType.TOPIC) return [{ type: 'Topic', name }, ErrorCode.TOPIC_AUTHORIZATION_FAILED]
  if (resourceType === ConfigResourceType.GROUP) return [{ type: 'Group', name }, ErrorCode.GROUP_AUTHORIZATION_FAILED]
  return [CLUSTER_RESOURCE, ErrorCode.CLUSTER_AUTHORIZATION_FAILED]
}
