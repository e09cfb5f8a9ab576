/** Recognizes the source's topics that a link has already copied. Pure. */
import type { MetadataImage } from '@kavka/controller'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'
import type { SourceTopic } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'

/** Null unless the local topic with this name belongs to a link. */
export function existingCopyFinding(
  { links, topics }: MetadataImage,
  sourceClusterId: string | null,
  { name, topicId }: SourceTopic,
): LinkFinding | null {
  const local = topics.byName.get(name)
  const copy = local && links.topics.get(local.id)
  const link = copy && links.byId.get(copy.linkId)
  if (copy === undefined || link === undefined) return null
  const finding = (code: LinkFinding['code'], fact: string): LinkFinding =>
    linkFinding(code, 'topics', `Link ${link.name} ${fact}. See \`kavka link status ${link.name}\``)
  if (copy.sourceClusterId !== sourceClusterId || isRecreated(copy, topicId))
    return finding('copy-failed', 'has copied another topic with this name. Use --exclude-topics')
  return copy.state === 'linked'
    ? finding('info', 'already copies this topic')
    : finding('not-checked', `no longer copies this topic, because it was ${copy.state.replace('-', ' ')}`)
}
