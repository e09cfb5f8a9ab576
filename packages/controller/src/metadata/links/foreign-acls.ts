/**
 * An ALLOW of one source must not open the topic of another. The link that creates a topic deletes such ACLs in the
 * same step, because the link that has copied them can be paused or disconnected.
 */
import type { LinkRecord, Uuid } from '@kavka/protocol'
import { decideDeleteAcls } from '../acls/delete-acls.ts'
import type { DecisionContext } from '../decision.ts'
import { ledgerKey, ledgerOf } from '../link-ledger.ts'
import type { LedgerEntry } from '../link-ledger.ts'
import { ledgerRecord, topicsCutFrom } from '../links-part.ts'
import type { Links } from '../links-part.ts'
import type { MetadataRecord } from '../records.ts'
import type { FollowedTopic } from './link-change.ts'

interface ForeignAcl {
  readonly linkId: Uuid
  readonly entry: LedgerEntry<'acl'>
}

/** The literal ALLOW entries on topic `name` that only the links of other sources follow. */
export function foreignAclsOf(all: Links, link: LinkRecord, name: string): ForeignAcl[] {
  const { byId } = all
  const links = [...byId.values()]
  const own = links.filter(({ sourceClusterId }) => sourceClusterId === link.sourceClusterId)
  const isLiteralAllow = ({ permission, resourceType, patternType, resourceName }: ForeignAcl['entry']['value']) =>
    permission === 'ALLOW' && resourceType === 'TOPIC' && patternType === 'LITERAL' && resourceName === name
  return links
    .filter((other) => !own.includes(other) && other.copiesAcls && other.state !== 'ended')
    .flatMap(({ linkId }) =>
      ledgerOf(all, linkId)
        .values('acl')
        .filter(isLiteralAllow)
        .map((value): ForeignAcl => ({ linkId, entry: { kind: 'acl', value } })),
    )
    .filter(({ entry }) => !own.some(({ linkId, state }) => state !== 'ended' && ledgerOf(all, linkId).has(entry)))
    .filter(({ linkId }) => !topicsCutFrom(all, byId.get(linkId)!.sourceClusterId).has(name))
}

/** Returns null if a ledger has changed since the runner built its request. */
export function foreignAclRemovals(
  context: DecisionContext,
  link: LinkRecord,
  { name, foreignAcls }: FollowedTopic,
): MetadataRecord[] | null {
  if (foreignAcls === undefined) return []
  const current = foreignAclsOf(context.image.links, link, name)
  const expected = new Set(foreignAcls.entries.map(ledgerKey))
  if (current.length !== foreignAcls.entries.length || current.some(({ entry }) => !expected.has(ledgerKey(entry))))
    return null
  if (current.length === 0) return []
  return [
    ...decideDeleteAcls(context, foreignAcls.request).records,
    ...current.map(({ linkId, entry }) => ledgerRecord(linkId, entry, true)),
  ]
}
