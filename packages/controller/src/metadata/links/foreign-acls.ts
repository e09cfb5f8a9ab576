/**
 * An ALLOW of one source must not open the topic of another. The link that creates a topic deletes such ACLs in the
 * same step, because the link that has copied them can be paused or disconnected.
 */
import type { LinkRecord, Uuid } from '@kavka/protocol'
import { decideDeleteAcls } from '../acls/delete-acls.ts'
import type { DecisionContext } from '../decision.ts'
import { topicsCutFrom } from '../links-part.ts'
import type { Links } from '../links-part.ts'
import type { MetadataRecord } from '../records.ts'
import type { FollowedTopic } from './link-change.ts'

const PREFIX = 'acl '

interface ForeignAcl {
  readonly linkId: Uuid
  readonly entry: string
  /** The entry's content, which is an `Acl` of `@kavka/client`. */
  readonly acl: Readonly<Record<string, string>>
}

/** The literal ALLOW entries on topic `name` that only the links of other sources follow. */
export function foreignAclsOf(all: Links, link: LinkRecord, name: string): ForeignAcl[] {
  const { byId, entries } = all
  const links = [...byId.values()]
  const own = links.filter(({ sourceClusterId }) => sourceClusterId === link.sourceClusterId)
  const quotedName = JSON.stringify(name)
  return links
    .filter((other) => !own.includes(other) && other.copiesAcls && other.state !== 'ended')
    .flatMap(({ linkId }) =>
      [...(entries.get(linkId)?.keys() ?? [])]
        .filter((entry) => entry.startsWith(PREFIX) && entry.includes(quotedName))
        .map((entry) => ({ linkId, entry, acl: JSON.parse(entry.slice(PREFIX.length)) as ForeignAcl['acl'] })),
    )
    .filter(
      ({ acl: { permission, resourceType, patternType, resourceName } }) =>
        permission === 'ALLOW' && resourceType === 'TOPIC' && patternType === 'LITERAL' && resourceName === name,
    )
    .filter(({ entry }) => !own.some(({ linkId, state }) => state !== 'ended' && entries.get(linkId)?.has(entry)))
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
  const expected = new Set(foreignAcls.entries)
  if (current.length !== foreignAcls.entries.length || current.some(({ entry }) => !expected.has(entry))) return null
  if (current.length === 0) return []
  return [
    ...decideDeleteAcls(context, foreignAcls.request).records,
    ...current.map(({ linkId, entry }) => ({ kind: 'link-entry', linkId, entry, isRemoved: true }) as const),
  ]
}
