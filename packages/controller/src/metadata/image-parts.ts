/** The registry of image parts. Declare a new part in its own file and add it here. */
import { aclAddressRangesPart } from './acls/acl-address-ranges-part.ts'
import { aclsPart } from './acls/acls-part.ts'
import { backupPart } from './backup-part.ts'
import { degradationPart } from './degradation-part.ts'
import { delegationTokensPart } from './delegation-tokens/delegation-tokens-part.ts'
import { linksPart } from './links-part.ts'
import { logIdPart } from './log-id-part.ts'
import { placementPart } from './placement-part.ts'
import { quotasPart } from './quotas/quotas-part.ts'
import { restoresPart } from './restores-part.ts'
import { schemaIdsPart } from './schema-ids/schema-ids-part.ts'
import { scramPart } from './scram/scram-part.ts'
import { tiersPart } from './tiers-part.ts'
import { restoredTopicsPart } from './trash/restored-topics-part.ts'
import { trashPart } from './trash/trash-part.ts'

export const imageParts = {
  aclAddressRanges: aclAddressRangesPart,
  acls: aclsPart,
  backup: backupPart,
  clientQuotas: quotasPart,
  degraded: degradationPart,
  delegationTokens: delegationTokensPart,
  links: linksPart,
  logId: logIdPart,
  placement: placementPart,
  restoredTopics: restoredTopicsPart,
  restores: restoresPart,
  schemaIds: schemaIdsPart,
  scram: scramPart,
  tiers: tiersPart,
  trash: trashPart,
}

type Parts = typeof imageParts

export type PartName = keyof Parts

/** The fields of `MetadataImage`, one per part. */
export type PartImages = { readonly [Name in PartName]: Parts[Name]['empty'] }

/** The record types that the parts add to `MetadataRecord`. */
export type PartRecord = {
  [Name in PartName]: ReturnType<Parts[Name]['snapshot']> extends Iterable<infer Record> ? Record : never
}[PartName]
