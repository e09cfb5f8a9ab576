/**
 * CreateAcls (30) v1–3. Each ACL succeeds or fails independently. Creating an existing ACL succeeds and adds no
 * duplicate.
 */
import { isAddressRange, problemOfAddressRange } from '@kavka/kernel'
import { ErrorCode, uuidFromBytes } from '@kavka/protocol'
import type { CreateAclsRequest, CreateAclsResponse, Encodable, Uuid } from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { apiError, decided } from '../decision.ts'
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
  const tooMany = apiError(
    ErrorCode.POLICY_VIOLATION,
    `Cannot create more than ${ACLS_PER_REQUEST_MAX} ACLs in a single request.`,
  )
  if (creations.length > ACLS_PER_REQUEST_MAX) return decided([], { results: creations.map(() => tooMany) })
  const fresh = new Map<string, readonly MetadataRecord[]>()
  const results = creations.map((creation) => {
    const error = checkCreation(creation)
    if (error !== null) return error
    const { resourceType, resourceName, principal, host, operation, permissionType } = creation
    const [id, patternType] = [newId(context), creation.resourcePatternType]
    const entry = { id, resourceType, resourceName, patternType, principal, host, operation, permissionType }
    const marks = isAddressRange(host) ? [{ kind: 'acl-address-range', id, isRemoved: false } as const] : []
    if (!hasEntry(context.image.acls, entry))
      fresh.set(entryKey(entry), [...marks, { kind: 'access-control-entry', ...entry }])
    return apiError(ErrorCode.NONE)
  })
  return decided([...fresh.values()].flat(), { results })
}

function newId({ image, random }: DecisionContext): Uuid {
  for (;;) {
    const id = uuidFromBytes(Buffer.from(random.bytes(16)))
    if (!image.acls.byId.has(id)) return id
  }
}

function checkCreation(creation: Creation): ApiError | null {
  const { resourceType, resourceName, resourcePatternType, principal, host, operation, permissionType } = creation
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
  const problem = isAddressRange(host) ? problemOfAddressRange(host) : null
  return problem === null ? null : invalid(problem)
}
