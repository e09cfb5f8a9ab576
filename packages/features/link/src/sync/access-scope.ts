/** Finds the local topics whose access a link's source governs, and those that keep their own ACLs. Pure. */
import type { Acl } from '@kavka/client'
import { topicsCutFrom } from '@kavka/controller'
import type { LinkedTopic, MetadataImage } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { coversTopic } from './promoted-access.ts'

/** The topics that this link, or another one, copies from its source. */
function linkedFromSource({ links }: MetadataImage, link: LinkRecord): LinkedTopic[] {
  return [...links.topics.values()].filter(
    ({ state, sourceClusterId }) => state === 'linked' && sourceClusterId === link.sourceClusterId,
  )
}

/**
 * The topics that are past the cutover of any link, and those that a reversal has excluded or skipped. ACLs refer to
 * names, so a deleted topic counts too, because it can be restored. The link is about to copy the topics in `joining`.
 */
export function independentTopics(image: MetadataImage, link: LinkRecord, joining: readonly string[]): string[] {
  const entries = [...image.links.topics.values()]
  const names = new Set(entries.filter(({ state }) => state !== 'discarded').map(({ name }) => name))
  const cut = topicsCutFrom(image.links, link.sourceClusterId)
  for (const { name, state, sourceClusterId, linkId } of entries) {
    // A topic that had its own ACLs keeps them when the link of another source copies it.
    const wasLocal = cut.has(name) || image.links.byId.get(linkId)?.isReversed === true
    if (state === 'linked' && (sourceClusterId === link.sourceClusterId || !wasLocal)) names.delete(name)
  }
  if (link.isReversed) {
    const own = new Set(linkedFromSource(image, link).map(({ name }) => name))
    const trashed = Array.from(image.trash.values(), ({ topic }) => topic.name)
    for (const name of [...image.topics.byName.keys(), ...trashed])
      if (!name.startsWith('__') && !own.has(name)) names.add(name)
  }
  for (const name of joining) names.delete(name)
  return [...names]
}

/**
 * An ALLOW that both clusters already have can come from an earlier link, or from the tool that manages both. It
 * follows the source's revocation, unless the applications of other local topics may need it.
 */
export function adoptionRule(image: MetadataImage, link: LinkRecord): (acl: Acl) => boolean {
  const linked = new Set(linkedFromSource(image, link).map(({ name }) => name))
  const others = [...image.topics.byName.values()].filter(({ name }) => !name.startsWith('__') && !linked.has(name))
  return (acl) =>
    acl.permission === 'ALLOW' && !others.some(({ name }) => acl.resourceType !== 'TOPIC' || coversTopic(acl, name))
}
