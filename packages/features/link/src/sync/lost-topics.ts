/** Finds the linked topics, of all links from one source, that the source has deleted, recreated or hidden. */
import type { LinkedTopic } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { hiddenAmong } from '../source/hidden-topics.ts'
import type { Source } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { MarkedNames } from './ledger.ts'

interface LostTopics {
  /** It includes other links' topics that this link cannot describe, and the copies that `recopy` has dropped. */
  readonly lost: ReadonlySet<string>
  /**
   * A source that has lost its disks can return empty, with the same cluster ID. One known topic ID rules that out, and
   * so does a topic that a reversal has found.
   */
  readonly isIntact: boolean
}

export async function lostTopics(
  ports: LinkPorts,
  link: LinkRecord,
  source: Source,
  joining: readonly string[] = [],
): Promise<LostTopics> {
  const image = ports.image()
  const entries = [...image.links.topics.values()]
  const known = entries.filter(({ sourceClusterId }) => sourceClusterId === link.sourceClusterId)
  const topics = await source.topics('all')
  const isMissing = (topic: LinkedTopic): boolean =>
    !topics.has(topic.name) || isRecreated(topic, topics.get(topic.name)!.topicId)
  const linked = known.filter(({ state }) => state === 'linked')
  const taken = new Set([...joining, ...entries.flatMap(({ name, state }) => (state === 'discarded' ? [] : name))])
  const dropped = known.filter(({ name }) => !taken.has(name))
  const lost = new Set([...linked.filter(isMissing), ...dropped].map(({ name }) => name))
  const emptied = new MarkedNames(ports, link, 'emptied-topic')
  const links = [...image.links.byId.values()]
  const wasEmptied = ({ topicId }: LinkedTopic): boolean => links.some((one) => emptied.has(topicId, one))
  // The applications of a topic that has failed over still need the ACLs that an emptied source lacks.
  const missing = (linked.length > 0 ? linked : known.filter(({ state }) => state === 'failed-over')).filter(isMissing)
  // A topic that was created after the loss proves nothing.
  const witnesses = missing.some(wasEmptied) ? known.filter(wasEmptied) : known
  const isIntact =
    missing.length === 0 ||
    witnesses.some(
      ({ name, sourceTopicId }) => sourceTopicId !== ZERO_UUID && topics.get(name)?.topicId === sourceTopicId,
    ) ||
    joining.some((name) => image.topics.byName.has(name)) ||
    (await areOnlyHidden(source, link, missing))
  await emptied.set(isIntact ? [] : missing.map(({ topicId }) => topicId))
  return { lost, isIntact }
}

/** Each link can have a principal that sees only the link's own topics. */
async function areOnlyHidden(source: Source, link: LinkRecord, missing: readonly LinkedTopic[]): Promise<boolean> {
  if (missing.some(({ linkId }) => linkId === link.linkId)) return false
  const names = missing.map(({ name }) => name)
  return (await hiddenAmong(source, names)).length === names.length
}
