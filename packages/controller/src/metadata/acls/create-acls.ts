/**
 * CreateAcls (30) v1–3. Each ACL succeeds or fails independently. Creating an existing ACL succeeds and adds no
 * duplicate.
 */
import { isAddressRange, problemOfAddressRange } from '@kavka/kernel'
import { ErrorCode, uuidFromBytes } from '@kavka/protocol'
import type { CreateAclsRequest, CreateAclsResponse, Encodable, Uuid } from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { apiError, decided } from '../decision.ts'
import { checkAllNodesCanRead } from '../features/readable-parts.ts'
import type { MetadataRecord } from '../records.ts'
import { PATTERN_LITERAL, PATTERN_PREFIXED } from './acls-part.ts'
import {
  ALL_OPERATIONS,
  aclOperations,
  aclResourceTypes,
  CLUSTER_RESOURCE,
  noAuthorizer,
  PERMISSION_ALLOW,
  PERMISSION_DENY,
  storesAcls,
} from './operations.ts'
import { entryKey, hasEntry } from './same-entry.ts'

type Creation = CreateAclsRequest['creations'][number]

/** The same limit as Kafka's. */
export const ACLS_PER_REQUEST_MAX = 10_000

export function decideCreateAcls(
  context: DecisionContext,
  { creations }: CreateAclsRequest,
): Decision<Encodable<CreateAclsResponse>> {
  if (!storesAcls(context.settings.config)) return decided([], { results: creations.map(() => noAuthorizer) })
  const unreadable = checkAllNodesCanRead(context.image, 'acls')
  const tooMany = apiError(
    ErrorCode.POLICY_VIOLATION,
    `Cannot create more than ${ACLS_PER_REQUEST_MAX} ACLs in a single request.`,
  )
  const errorOfAll = unreadable ?? (creations.length > ACLS_PER_REQUEST_MAX ? tooMany : null)
  if (errorOfAll !== null) return decided([], { results: creations.map(() => errorOfAll) })
  const fresh = new Map<string, readonly MetadataRecord[]>()
  const results = creations.map((creation) => {
    const error = checkCreation(creation) ?? checkHost(context, creation)
    if (error !== null) return error
    const {
      resourcePatternType: patternType,
      resourceType,
      resourceName,
      principal,
      host,
      operation,
      permissionType,
    } = creation
    const entry = {
      id: newId(context),
      resourceType,
      resourceName,
      patternType,
      principal,
      host,
      operation,
      permissionType,
    }
    const marks = isAddressRange(host) ? [{ kind: 'acl-address-range', id: entry.id, isRemoved: false } as const] : []
    if (!hasEntry(context.image.acls, entry))
      fresh.set(entryKey(entry), [...marks, { kind: 'access-control-entry', ...entry }])
    return apiError(ErrorCode.NONE)
  })
  return decided([...fresh.values()].flat(), { results })
}

function checkHost({ image }: DecisionContext, { host }: Creation): ApiError | null {
  if (!isAddressRange(host)) return null
  const problem = problemOfAddressRange(host)
  return problem === null
    ? checkAllNodesCanRead(image, 'aclAddressRanges')
    : apiError(ErrorCode.INVALID_REQUEST, problem)
}

function newId({ image, random }: DecisionContext): Uuid {
  for (;;) {
    const id = uuidFromBytes(Buffer.from(random.bytes(16)))
    if (!image.acls.byId.has(id)) return id
  }
}

function checkCreation({
  resourceType,
  resourceName,
  resourcePatternType,
  principal,
  operation,
  permissionType,
}: Creation): ApiError | null {
  const invalid = (message: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, message)
  if (resourceType === aclResourceTypes.Cluster && resourceName !== CLUSTER_RESOURCE.name) {
    return invalid(`The only valid name for the CLUSTER resource is ${CLUSTER_RESOURCE.name}`)
  }
  if (resourceName === '') return invalid('Invalid empty resource name')
  if (resourceType < aclResourceTypes.Topic || resourceType > aclResourceTypes.User)
    return invalid(`Invalid resourceType ${resourceType}`)
  if (resourcePatternType !== PATTERN_LITERAL && resourcePatternType !== PATTERN_PREFIXED)
    return invalid(`Invalid patternType ${resourcePatternType}`)
  if (operation < ALL_OPERATIONS || operation > aclOperations.TwoPhaseCommit)
    return invalid(`Invalid operation ${operation}`)
  if (permissionType !== PERMISSION_DENY && permissionType !== PERMISSION_ALLOW)
    return invalid(`Invalid permissionType ${permissionType}`)
  if (!principal.includes(':')) {
    return invalid(
      `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`,
    )
  }
  return null
}
