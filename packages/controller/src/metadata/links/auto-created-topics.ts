/** An auto-created topic gives its name to a link while it is empty. The link's runner checks that it is. */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { ledgerOf } from '../link-ledger.ts'
import type { LedgerEntry } from '../link-ledger.ts'
import { ledgerRecord, linkedTopicRecord } from '../links-part.ts'
import type { MetadataRecord, TopicRecord } from '../records.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { trashRecords } from '../trash/trashed-topics.ts'
import type { DiscardedTopic } from './link-change.ts'

/** The nodes create the topics whose names begin with an underscore for their own use. */
export function markAutoCreated({ image }: DecisionContext, { topicId, name }: TopicRecord): MetadataRecord[] {
  return [...image.links.byId.values()]
    .filter(({ state }) => state !== 'ended' && !name.startsWith('_'))
    .map(({ linkId }) => ledgerRecord(linkId, markOf(topicId), false))
}

/** The `discarded` state reserves the name, so the waiting consumer does not create the topic again. */
export function decideDiscard(context: DecisionContext, link: LinkRecord, { topicId, nowMs }: DiscardedTopic): Update {
  const { image, settings } = context
  const topic = image.topics.byId.get(topicId)
  if (
    topic === undefined ||
    image.links.topics.has(topicId) ||
    !ledgerOf(image.links, link.linkId).has(markOf(topicId))
  )
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, 'The topic has changed meanwhile')
  // Only the trash would keep a record that has arrived since the runner's check.
  const trashed = trashRecords(context, topic, nowMs)
  if (trashed.length === 0 || !settings.config.deleteTopicEnable)
    return rejected(ErrorCode.TOPIC_DELETION_DISABLED, `Cannot move topic ${topic.name} to the trash`)
  return updated([
    linkedTopicRecord({ ...link, topicId, name: topic.name, sourceTopicId: ZERO_UUID }, 'discarded'),
    ...trashed,
    { kind: 'remove-topic', topicId },
  ])
}

function markOf(topicId: string): LedgerEntry {
  return { kind: 'mark', value: { mark: 'auto-created-topic', name: topicId } }
}
