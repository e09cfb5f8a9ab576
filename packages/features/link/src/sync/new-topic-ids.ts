/** Stores the topic IDs that a source gains in an upgrade to Kafka 2.8 or later. They reveal later recreations. */
import { ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'
import { changeLink, partitionsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'
import { confirmedTopics } from './confirmed-topics.ts'

const TOPICS_PER_CHANGE = 1_000

export async function storeNewTopicIds(
  ports: LinkPorts,
  link: LinkRecord,
  topics: readonly SurveyedTopic[],
): Promise<void> {
  const due = topics.filter(
    ({ linked, topicId }) =>
      linked?.state === 'linked' &&
      linked.sourceTopicId === ZERO_UUID &&
      topicId !== ZERO_UUID &&
      partitionsOf(linked).every(({ state }) => state === 'copying'),
  )
  for (const chunk of chunksOf(await confirmedTopics(ports, link, due), TOPICS_PER_CHANGE))
    await changeLink(ports, link.linkId, {
      kind: 'source-ids',
      topics: chunk.map(({ linked, topicId }) => ({ topicId: linked!.topicId, sourceTopicId: topicId })),
    })
}
