/** DescribeAcls (29) v1–3. Returns the ACLs that match the filter, grouped by resource pattern. */
import { ErrorCode } from '@kavka/protocol'
import type { DescribeAclsRequest, DescribeAclsResponse, Encodable } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import { filterMatches } from './acl-filter.ts'
import { patternKey } from './acls-part.ts'

export function describeAcls({ acls }: MetadataImage, filter: DescribeAclsRequest): Encodable<DescribeAclsResponse> {
  const patterns = Map.groupBy(
    acls.byId.values().filter((entry) => filterMatches(filter, entry)),
    (entry) => patternKey(entry.resourceType, entry.patternType, entry.resourceName),
  )
  const resources = Array.from(patterns.values(), (entries) => {
    const { resourceType, resourceName, patternType } = entries[0]!
    return {
      resourceType,
      resourceName,
      patternType,
      acls: entries.map(({ principal, host, operation, permissionType }) => ({
        principal,
        host,
        operation,
        permissionType,
      })),
    }
  })
  return { errorCode: ErrorCode.NONE, errorMessage: null, resources }
}
