/** Finds the local topics whose access a link's source governs, and those that keep their own ACLs. Pure. */
import type { Acl } from '@kavka/client'
import type { MetadataImage } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { topicsOf } from '../link-metadata.ts'
import { coversTopic } from './promoted-access.ts'

/**
 * The topics that are past the cutover of any link, and those that a reversal has excluded or skipped. ACLs refer to
 * names, so a deleted topic counts too, because it can be restored. The link is about to copy the topics in `joining`.
 */
export function independentTopics(image: MetadataImage, link: LinkRecord, joining: readonly string[]): string[] {
  const entries = [...image.links.topics.values()]
  const names = new Set(entries.filter(({ state }) => state !== 'discarded').map(({ name }) => name))
  for (const { name, state } of entries) if (state === 'linked') names.delete(name)
  if (link.isReversed) {
    const own = new Set(topicsOf(image, link).map(({ name }) => name))
    for (const name of image.topics.byName.keys()) if (!name.startsWith('__') && !own.has(name)) names.add(name)
  }
  for (const name of joining) names.delete(name)
  return [...names]
}

/**
 * An ALLOW that both clusters already have can come from an earlier link, or from the tool that manages both. It
 * follows the source's revocation, unless the applications of other local topics may need it.
 */
export function adoptionRule({ topics, links }: MetadataImage, link: LinkRecord): (acl: Acl) => boolean {
  const others = [...topics.byName.values()].filter(({ id, name }) => {
    const copy = links.topics.get(id)
    return !name.startsWith('__') && !(copy?.state === 'linked' && copy.sourceClusterId === link.sourceClusterId)
  })
  return (acl) =>
    acl.permission === 'ALLOW' && !others.some(({ name }) => acl.resourceType !== 'TOPIC' || coversTopic(acl, name))
}
