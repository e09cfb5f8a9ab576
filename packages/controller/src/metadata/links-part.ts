/**
 * The cluster links and their topics. A topic's entry outlives its link, because it separates the source's leader
 * epochs and producers from the later ones. It also outlives the topic, so that the link does not copy it again.
 */
import {
  linkedPartitionRecordCodec,
  linkedTopicRecordCodec,
  linkEntryRecordCodec,
  linkLedgerRecordCodec,
  linkRecordCodec,
} from '@kavka/protocol'
import type {
  LinkedPartitionRecord,
  LinkedTopicRecord,
  LinkEntryRecord,
  LinkLedgerRecord,
  LinkRecord,
  Uuid,
} from '@kavka/protocol'
import type { ImagePart } from './image-part.ts'
import { legacyEntryIn } from './legacy-link-entries.ts'
import { entryIn, entryMessage, ledgerOf } from './link-ledger.ts'
import type { LedgerEntry, LinkLedger } from './link-ledger.ts'
import type { LinkedPartition } from './links/linked-partition.ts'
import { decodePartition, encodePartition } from './links/partition-codec.ts'
import { released } from './links/partition-transitions.ts'
import { PersistentMap } from './persistent-map.ts'

export interface LinkedTopic extends LinkedTopicRecord {
  readonly partitions: PersistentMap<number, LinkedPartition>
}

export interface Links {
  readonly byId: PersistentMap<Uuid, LinkRecord>
  readonly topics: PersistentMap<Uuid, LinkedTopic>
  readonly ledgers: PersistentMap<Uuid, LinkLedger>
}

export const linksPart: ImagePart<
  Links,
  {
    link: LinkRecord
    'linked-topic': LinkedTopicRecord
    'linked-partition': LinkedPartitionRecord
    'link-ledger': LinkLedgerRecord
    'link-entry': LinkEntryRecord
  }
> = {
  empty: { byId: PersistentMap.empty(), topics: PersistentMap.empty(), ledgers: PersistentMap.empty() },
  records: {
    link: {
      codec: linkRecordCodec,
      replay: ({ byId, topics, ledgers }, record) =>
        record.state === 'removed'
          ? { byId: byId.delete(record.linkId), topics, ledgers: ledgers.delete(record.linkId) }
          : { byId: byId.set(record.linkId, record), topics, ledgers },
    },
    'linked-topic': {
      codec: linkedTopicRecordCodec,
      replay(links, record) {
        if (record.state === 'removed') return { ...links, topics: links.topics.delete(record.topicId) }
        const before = links.topics.get(record.topicId)?.partitions ?? PersistentMap.empty<number, LinkedPartition>()
        const partitions = isCutOver(record)
          ? PersistentMap.of(Array.from(before, ([index, one]) => [index, released(one)] as const))
          : before
        return { ...links, topics: links.topics.set(record.topicId, { ...record, partitions }) }
      },
    },
    'linked-partition': {
      codec: linkedPartitionRecordCodec,
      replay(links, record) {
        const topic = links.topics.get(record.topicId)
        if (topic === undefined) return links
        const partitions = topic.partitions.set(record.partition, decodePartition(record, isCutOver(topic)))
        return { ...links, topics: links.topics.set(record.topicId, { ...topic, partitions }) }
      },
    },
    'link-ledger': {
      codec: linkLedgerRecordCodec,
      replay: (links, { linkId, entry, isRemoved }) => withEntry(links, linkId, entryIn(entry), isRemoved),
    },
    'link-entry': {
      codec: linkEntryRecordCodec,
      replay: (links, { linkId, entry, isRemoved }) => withEntry(links, linkId, legacyEntryIn(entry), isRemoved),
    },
  },
  *snapshot({ byId, topics, ledgers }) {
    for (const link of byId.values()) yield { ...link, kind: 'link' }
    for (const topic of topics.values()) {
      yield linkedTopicRecord(topic, topic.state, topic.cutoverMs)
      for (const one of topic.partitions.values()) yield { ...encodePartition(one), kind: 'linked-partition' }
    }
    for (const [linkId, { entries }] of ledgers) for (const entry of entries) yield ledgerRecord(linkId, entry, false)
  },
}

/** The record that adds or removes an entry. */
export function ledgerRecord(linkId: Uuid, entry: LedgerEntry, isRemoved: boolean) {
  return { kind: 'link-ledger', linkId, entry: entryMessage(entry), isRemoved } as const
}

function withEntry(links: Links, linkId: Uuid, entry: LedgerEntry | null, isRemoved: boolean): Links {
  if (entry === null) return links
  const { ledgers } = links
  const ledger = ledgerOf(links, linkId).changed(entry, isRemoved)
  return { ...links, ledgers: ledger.byKind.size === 0 ? ledgers.delete(linkId) : ledgers.set(linkId, ledger) }
}

function isCutOver({ state }: LinkedTopicRecord): boolean {
  return state === 'promoted' || state === 'failed-over'
}

type TopicIdentity = Pick<LinkedTopicRecord, 'topicId' | 'name' | 'linkId' | 'sourceClusterId' | 'sourceTopicId'>

export function linkedTopicRecord(
  topic: TopicIdentity & Partial<LinkedTopicRecord>,
  state: string,
  cutoverMs = -1,
): LinkedTopicRecord & { readonly kind: 'linked-topic' } {
  const { topicId, name, linkId, sourceClusterId, sourceTopicId, raisedAtMs = -1, formerRetentionMs = -1 } = topic
  const identity = { topicId, name, linkId, sourceClusterId, sourceTopicId }
  return { kind: 'linked-topic', ...identity, state, cutoverMs, raisedAtMs, formerRetentionMs }
}

/** Whether the source of `link` now decides on the ACLs and quotas that an ended link has copied. */
export function succeedsLink(link: LinkRecord, ended: LinkRecord): boolean {
  return link.isReversed || link.sourceClusterId === ended.sourceClusterId
}

/** The names of the topics that have been promoted or failed over from this source. Their ACLs are local ones. */
export function topicsCutFrom({ topics }: Links, sourceClusterId: string): Set<string> {
  const own = [...topics.values()].filter((one) => one.sourceClusterId === sourceClusterId)
  return new Set(own.filter(isCutOver).map(({ name }) => name))
}

/** Whether a link would copy the topic or its ACLs again without the entry of its cutover. */
export function needsCutover({ byId }: Links, { linkId, sourceClusterId }: LinkedTopic): boolean {
  return (
    byId.has(linkId) || byId.values().some((one) => one.sourceClusterId === sourceClusterId && one.state !== 'ended')
  )
}

/** True until every partition is writable. */
export function isReadOnlyCopy({ state, partitions }: LinkedTopic): boolean {
  return state === 'linked' || (state !== 'discarded' && partitions.values().some((one) => one.state !== 'writable'))
}

/** The error message for a write or a change, or null if the topic is not read-only. */
export function readOnlyReason({ byId, topics }: Links, topicId: Uuid): string | null {
  const topic = topics.get(topicId)
  if (topic === undefined || !isReadOnlyCopy(topic)) return null
  const link = byId.get(topic.linkId)?.name
  return topic.state === 'linked'
    ? `Topic ${topic.name} is read-only, because cluster link ${link} copies it. Use the source cluster, or run \`kavka link promote ${link}\` or \`kavka link failover ${link}\`.`
    : `Topic ${topic.name} is read-only until cluster link ${link} has completed the cutover. See \`kavka link status ${link}\`.`
}

/** The leader epoch that marks a committed offset as a copy. All local epochs since the link began are above it. */
export function copyEpochOf({ copyEpoch }: LinkedPartition): number {
  return copyEpoch
}
