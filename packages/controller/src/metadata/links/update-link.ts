/** Decides UpdateLink, and removes the entries that nothing needs any more. */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, UpdateLinkRequest } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext } from '../decision.ts'
import { deleteRetentionMsOf } from './linked-settings.ts'
import { topicOverrides } from '../effective-configs.ts'
import type { MetadataImage } from '../image.ts'
import { ledgerOf } from '../link-ledger.ts'
import type { LedgerKind } from '../link-ledger.ts'
import { isReadOnlyCopy, ledgerRecord, linkedTopicRecord, needsCutover, succeedsLink } from '../links-part.ts'
import { PRODUCER_ID_GAP, producerIdBaseOf, producerIdsFrom } from '../producer-ids/allocate-producer-ids.ts'
import type { MetadataRecord } from '../records.ts'
import { rejected, runnerOf, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { isLiveOrRestorable } from '../trash/trashed-topics.ts'
import { decideDiscard } from './auto-created-topics.ts'
import { decideCopiedAccess } from './copied-access.ts'
import { changeIn } from './link-change-messages.ts'
import { decideCopiedUsers } from './copied-users.ts'
import type { LinkChange } from './link-change.ts'
import { decideResolve, differenceRecords, partitionUpdates } from './linked-partitions.ts'
import { decideFollowedTopic, decideReversedTopic, decideSourceIds } from './linked-topics.ts'
import { awaitsRecopy } from './reserved-topic-names.ts'
import { decideTerm, isCurrentTerm, TERM_ENDED } from './runner-term.ts'
import { absentSchemasGap, schemaIdGap } from '../configs/schema-id-gap.ts'

const LINKS_MAX = 32
/** The other entries of a ledger are reports, which say nothing about another link. */
const OWNED_KINDS: readonly LedgerKind[] = ['acl', 'quota', 'group', 'setting']
const RECORDS_PER_PASS_MAX = 1_000
const UNKNOWN_CHANGE = 'The active controller does not know this change. Upgrade all nodes'

export function decideUpdateLink(context: DecisionContext, request: UpdateLinkRequest): Update {
  const tooLarge = 'The change exceeds the size of one metadata batch, which is about 10,000 partitions or topics'
  return {
    ...decideChange(context, request),
    tooLarge: () => rejected(ErrorCode.POLICY_VIOLATION, tooLarge).respond(0),
  }
}

function decideChange(context: DecisionContext, request: UpdateLinkRequest): Update {
  const { image } = context
  const { brokerId, linkId, term } = request
  const change = changeIn(request)
  if (change === null) return rejected(ErrorCode.UNSUPPORTED_VERSION, UNKNOWN_CHANGE)
  if (change.kind === 'partitions') return updated(partitionUpdates(image, brokerId, change.updates))
  if (brokerId !== runnerOf(image))
    return rejected(ErrorCode.NOT_COORDINATOR, `Broker ${brokerId} is not the link runner`)
  if (term !== ZERO_UUID && !isCurrentTerm(image.links, linkId, term))
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, TERM_ENDED)
  if (change.kind === 'barrier') return updated([])
  if (change.kind === 'put') return decidePut(image, change.link)
  const link = image.links.byId.get(linkId)
  if (link === undefined) return rejected(ErrorCode.RESOURCE_NOT_FOUND, 'The link has been deleted')
  if (change.kind === 'release') return decideRelease(context, link, change)
  if (change.kind === 'differences') return updated(differenceRecords(image, change.partitions))
  if (change.kind === 'entries')
    return updated(change.entries.map((entry) => ledgerRecord(linkId, entry, change.isRemoved)))
  if (link.state === 'ended') return rejected(ErrorCode.INVALID_REQUEST, `Link ${link.name} has ended`)
  switch (change.kind) {
    case 'term':
      return decideTerm(image, link, change)
    case 'topic':
      return decideFollowedTopic(context, link, change)
    case 'discard':
      return decideDiscard(context, link, change)
    case 'source-ids':
      return decideSourceIds(image, change)
    case 'reverse':
      return decideReversedTopic(context, link, change)
    case 'resolve':
      return decideResolve(context, change)
    case 'users':
      return decideCopiedUsers(image, link, change.users)
    case 'access':
      return decideCopiedAccess(context, link, change)
    default:
      return rejected(ErrorCode.UNSUPPORTED_VERSION, UNKNOWN_CHANGE)
  }
}

/** Returns null if the cluster can have another link. */
export function checkNewLink(image: MetadataImage): ApiError | null {
  return image.links.byId.size >= LINKS_MAX
    ? apiError(ErrorCode.POLICY_VIOLATION, `A cluster can have at most ${LINKS_MAX} links`)
    : null
}

function decidePut(image: MetadataImage, link: LinkRecord): Update {
  const { linkId, name, version, state } = link
  const { byId, topics } = image.links
  const error = byId.has(linkId) ? null : checkNewLink(image)
  if (error !== null) return rejected(error.errorCode, error.errorMessage)
  if (version !== (byId.get(linkId)?.version ?? -1) + 1)
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, `Link ${name} has changed meanwhile. Repeat the command`)
  if (byId.values().some((other) => other.name === name && other.linkId !== linkId))
    return rejected(ErrorCode.DUPLICATE_RESOURCE, `Link ${name} already exists`)
  if (state === 'removed' && topics.values().some((topic) => topic.linkId === linkId && isReadOnlyCopy(topic)))
    return rejected(
      ErrorCode.POLICY_VIOLATION,
      `Link ${name} still has read-only topics. Run \`kavka link promote ${name}\` or \`kavka link failover ${name}\` first. Neither changes the source`,
    )
  // A running producer keeps the ID from the source when it moves here.
  const producerIds = image.nextProducerId < PRODUCER_ID_GAP ? [producerIdsFrom(producerIdBaseOf(image))] : []
  return updated([{ ...link, kind: 'link' }, ...producerIds, ...(state === 'removed' ? disowned(image, link) : [])])
}

/** The entries of a deleted link become local ones, which the link of another source must not delete. */
function disowned(image: MetadataImage, deleted: LinkRecord): MetadataRecord[] {
  const { links } = image
  const own = ledgerOf(links, deleted.linkId).entries.filter(({ kind }) => OWNED_KINDS.includes(kind))
  return [...links.byId.values()]
    .filter((other) => !succeedsLink(other, deleted))
    .flatMap(({ linkId }) =>
      own.filter((entry) => ledgerOf(links, linkId).has(entry)).map((entry) => ledgerRecord(linkId, entry, true)),
    )
}

function decideRelease(context: DecisionContext, link: LinkRecord, change: LinkChange & { kind: 'release' }): Update {
  const { links } = context.image
  const named = new Set(change.topicIds)
  const linked = [...links.topics.values()].filter(({ linkId, state }) => linkId === link.linkId && state === 'linked')
  const released = linked.filter(({ topicId }) => named.has(topicId))
  if (change.endsLink && released.length < linked.length)
    return rejected(
      ErrorCode.INVALID_UPDATE_VERSION,
      `Link ${link.name} has got a new topic meanwhile. Repeat the command`,
    )
  const grown = released.find(
    ({ topicId, partitions }) => partitions.size > (change.partitionCounts?.[topicId] ?? Infinity),
  )
  if (grown !== undefined)
    return rejected(
      ErrorCode.INVALID_UPDATE_VERSION,
      `Topic ${grown.name} has got a new partition during the checks, so nothing was promoted. Repeat the command`,
    )
  return updated([
    ...released.map((topic) => {
      const formerRetentionMs = deleteRetentionMsOf(context, topicOverrides(context.image, topic.name))
      return linkedTopicRecord({ ...topic, formerRetentionMs }, change.state, change.nowMs)
    }),
    ...released.flatMap(({ name }) => schemaIdGap(context, name)),
    ...(released.length > 0 ? absentSchemasGap(context) : []),
    ...(change.endsLink ? [{ ...link, kind: 'link', version: link.version + 1, state: 'ended' } as const] : []),
  ])
}

export function linkUpkeep(image: MetadataImage): MetadataRecord[] {
  const { links } = image
  const topics = [...links.topics.values()]
  const erased = topics.filter(({ topicId }) => !isLiveOrRestorable(image, topicId))
  if (erased.length === 0) return []
  const linked = new Map(topics.filter(({ state }) => state === 'linked').map((one) => [one.name, one.sourceClusterId]))
  return erased
    .filter((topic) => {
      if (topic.state === 'discarded') return !awaitsRecopy(links, topic)
      // A new copy returns the topic's ACLs to its source, also for the time after that copy is discarded.
      const isSuperseded = !links.byId.has(topic.linkId) && linked.get(topic.name) === topic.sourceClusterId
      return isSuperseded || !needsCutover(links, topic)
    })
    .slice(0, RECORDS_PER_PASS_MAX)
    .map((topic) => linkedTopicRecord(topic, 'removed'))
}
