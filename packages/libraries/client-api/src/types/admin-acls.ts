/** The ACL types of the admin client. */
import type { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from './admin-enums.ts'

export interface Acl {
  /** With its type, such as `User:alice`. */
  principal: string
  /** An IP address, or `*`. */
  host: string
  operation: AclOperationTypes
  permissionType: AclPermissionTypes
}

export interface AclResource {
  resourceType: AclResourceTypes
  resourceName: string
  resourcePatternType: ResourcePatternTypes
}

export type AclEntry = Acl & AclResource

/** An omitted field matches any value. */
export type AclFilter = Omit<AclEntry, OptionalInFilter> & Partial<Pick<AclEntry, OptionalInFilter>>
type OptionalInFilter = 'resourceName' | 'principal' | 'host'

interface AclOutcome {
  errorCode: number
  errorMessage?: string
}

export type DescribeAclResource = AclResource & { acls: Acl[] }

export interface DescribeAclResponse extends AclOutcome {
  throttleTime: number
  resources: DescribeAclResource[]
}

export interface MatchingAcl extends AclEntry, AclOutcome {}

export interface DeleteAclFilterResponses extends AclOutcome {
  matchingAcls: MatchingAcl[]
}

export interface DeleteAclResponse {
  throttleTime: number
  filterResponses: DeleteAclFilterResponses[]
}
