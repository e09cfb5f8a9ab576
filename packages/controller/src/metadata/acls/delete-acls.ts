/** DeleteAcls (31) v1–3. Deletes and returns the ACLs that match each filter. */
import { ErrorCode } from '@kavka/protocol'
import type { DeleteAclsRequest, DeleteAclsResponse, Encodable, Uuid } from '@kavka/protocol'
import type { Decision, DecisionContext } from '../decision.ts'
import { apiError, decided } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import { isKnownFilter } from './acl-filter.ts'
import type { AccessControlEntry } from './acls-part.ts'
import { ACLS_PER_REQUEST_MAX } from './create-acls.ts'
import { COMPARISONS_MAX, MATCHES_MAX, matchFilters } from './match-filters.ts'
import { noAuthorizer, storesAcls } from './operations.ts'

const TOO_MANY = `Cannot remove more than ${ACLS_PER_REQUEST_MAX} acls in a single delete operation.`
const TOO_BROAD = `Cannot delete the ACLs: the filters match more than ${MATCHES_MAX} times, or need more than ${COMPARISONS_MAX} comparisons. Send fewer filters, or name a principal, a host or a resource in each.`

export function decideDeleteAcls(
  { image, settings }: DecisionContext,
  { filters }: DeleteAclsRequest,
): Decision<Encodable<DeleteAclsResponse>> {
  if (!storesAcls(settings.config)) return decided([], { filterResults: filters.map(() => noAuthorizer) })
  const matches = matchFilters(filters.filter(isKnownFilter), image.acls)
  if (matches === null) return rejected(filters, TOO_BROAD)
  const gone = new Set<Uuid>()
  let next = 0
  const filterResults = filters.map((filter) => {
    if (!isKnownFilter(filter)) return apiError(ErrorCode.INVALID_REQUEST, 'Unknown patternFilter or entryFilter.')
    const matching = matches[next++]!
    for (const { id } of matching) gone.add(id)
    return { errorCode: ErrorCode.NONE, errorMessage: null, matchingAcls: matching.map(described) }
  })
  if (gone.size > ACLS_PER_REQUEST_MAX) return rejected(filters, TOO_MANY)
  const removals = Array.from(gone, (id): MetadataRecord => ({ kind: 'remove-access-control-entry', id }))
  for (const id of gone)
    if (image.aclAddressRanges.has(id)) removals.push({ kind: 'acl-address-range', id, isRemoved: true })
  return decided(removals, { filterResults })
}

function rejected(filters: DeleteAclsRequest['filters'], message: string): Decision<Encodable<DeleteAclsResponse>> {
  const error = apiError(ErrorCode.INVALID_REQUEST, message)
  return decided([], { filterResults: filters.map(() => error) })
}

/** Names each field, because rest and spread syntax cost several times as much. */
function described(
  entry: AccessControlEntry,
): Omit<AccessControlEntry, 'id'> & { errorCode: number; errorMessage: null } {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = entry
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    resourceType,
    resourceName,
    patternType,
    principal,
    host,
    operation,
    permissionType,
  }
}
