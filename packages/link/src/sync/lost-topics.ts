/** Finds the linked topics, of all links from one source, that the source has deleted, recreated or hidden. */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import { partitionsOf, topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { linkedFromSource } from './access-scope.ts'

interface LostTopics {
  readonly lost: ReadonlySet<string>
  /** The lost topics, and the topics of other links that this link's principal cannot describe. */
  readonly unconfirmed: ReadonlySet<string>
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
  const linked = linkedFromSource(image, link)
  const topics = await source.topics('all')
  const unconfirmed = linked.filter(
    (topic) => !topics.has(topic.name) || isRecreated(topic, topics.get(topic.name)!.topicId),
  )
  const others = unconfirmed.filter(
    (topic) => topic.linkId !== link.linkId && partitionsOf(topic).every(({ stopReason }) => stopReason === ''),
  )
  const byName = others.length === 0 ? null : await source.topics(others.map(({ name }) => name))
  const lost = unconfirmed.filter(({ name }) => byName?.get(name)?.errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  const hasKnownTopic = [...linked, ...topicsOf(image, link)].some(
    ({ name, sourceTopicId }) => sourceTopicId !== ZERO_UUID && topics.get(name)?.topicId === sourceTopicId,
  )
  return {
    lost: new Set(lost.map(({ name }) => name)),
    unconfirmed: new Set(unconfirmed.map(({ name }) => name)),
    isIntact: lost.length === 0 || hasKnownTopic || joining.some((name) => image.topics.byName.has(name)),
  }
}
