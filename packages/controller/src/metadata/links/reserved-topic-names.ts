/** A `recopy` deletes a topic, and a later round of its link creates it again. Nothing else may take the name. */
import { ErrorCode, unifiedTopicName } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError } from '../decision.ts'
import { ledgerOf } from '../link-ledger.ts'
import type { LinkedTopic, Links } from '../links-part.ts'

/** True until the link has copied the topic again, has found it missing in the source, or has ended. */
export function awaitsRecopy(links: Links, { state, linkId, topicId }: LinkedTopic): boolean {
  return (
    state === 'discarded' &&
    (links.byId.get(linkId)?.state ?? 'ended') !== 'ended' &&
    !ledgerOf(links, linkId).has({ kind: 'mark', value: { mark: 'replaced-topic', name: topicId } })
  )
}

/** `creator` is the link that wants the name. The error is retriable, so that clients wait for the new copy. */
export function checkNameIsNotReserved(links: Links, name: string, creator?: Uuid): ApiError | null {
  for (const topic of links.byId.size === 0 ? [] : links.topics.values()) {
    if (topic.linkId === creator || !awaitsRecopy(links, topic)) continue
    if (unifiedTopicName(topic.name) !== unifiedTopicName(name)) continue
    const link = links.byId.get(topic.linkId)!.name
    return apiError(
      ErrorCode.LEADER_NOT_AVAILABLE,
      `Cluster link ${link} reserves the name ${topic.name} until it has copied that topic again. If its source is lost, run \`kavka link failover ${link}\`.`,
    )
  }
  return null
}
