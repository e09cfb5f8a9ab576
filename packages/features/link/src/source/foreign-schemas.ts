/** A schema ID has a meaning only in the registry that has assigned it. */
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from './link-scope.ts'

/** Returns a warning if the link excludes the schemas topic, and the local one does not come from the link's source. */
export function foreignSchemas(ports: LinkPorts, link: LinkRecord): string | null {
  const { topics, links } = ports.image()
  const name = ports.config().kavkaSchemaRegistryTopic
  const topic = topics.byName.get(name)
  if (topic === undefined || scopeOf(link).topic(name)) return null
  const copy = links.topics.get(topic.id)
  if (copy?.sourceClusterId === link.sourceClusterId) return null
  const risk =
    'If the source has its own schema registry, the schema IDs in the copied records can refer to other schemas here, so keep their applications on that registry'
  // A reversal replaces the topic's entry, and the former entry looks like that of a deleted topic.
  const isReversed = copy?.partitions.get(0)?.history.reversal != null
  const wasCopied = links.topics
    .values()
    .some((former) => former.name === name && former.sourceClusterId === link.sourceClusterId)
  return isReversed && wasCopied
    ? `Topic ${name} was copied from this source, and has followed another cluster since. Ignore this warning unless you have deleted the topic in between. ${risk}`
    : `Topic ${name} of this cluster is not a copy from this source. ${risk}`
}
