/** Finds topics in the trash. */
import { BrokerError } from '@kavka/client'
import { formatBytes } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { TrashedTopicSummary } from '@kavka/protocol'
import { trashDisabledReason } from '../../admin/trash.ts'
import type { TrashListing } from '../../admin/trash.ts'
import { counted } from '../../diagnosis/wording.ts'
import type { Target } from '../plan.ts'

const TOPICS_NAMED_MAX = 5
/** The latest time that a Date can hold. */
const NEVER_MS = 8.64e15

export type TrashSelector =
  | { readonly name: string; readonly id?: string | undefined }
  | { readonly name?: undefined; readonly id: string }

/** Returns the matching topics, starting with the most recently deleted one. Throws if there are none. */
export function trashedTopics(listing: TrashListing, { name, id }: TrashSelector): readonly TrashedTopicSummary[] {
  const found = listing.topics.filter((one) => one.name === (name ?? one.name) && one.topicId === (id ?? one.topicId))
  if (found.length > 0) return found
  if (name === undefined) throw notInTrashError(id)
  const advice = trashDisabledReason(listing) ?? '`kavka topic trash` lists the deleted topics'
  const text = `Topic ${name}${id === undefined ? '' : ` with ID ${id}`} is not in the trash. ${advice}`
  throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_ID, text)
}

export function notInTrashError(id: string): BrokerError {
  const causes = 'It has expired, or another request has restored or purged it'
  return new BrokerError(ErrorCode.UNKNOWN_TOPIC_ID, `The trash has no topic with ID ${id}. ${causes}`)
}

/** Selects the topic to restore. */
export function onlyTopic(found: readonly TrashedTopicSummary[]): TrashedTopicSummary {
  if (found.length === 1) return found[0]!
  const choices = found
    .slice(0, TOPICS_NAMED_MAX)
    .map((one) => `  --id ${one.topicId}  (deleted ${timeText(one.deletedAtMs)}, ${sizeText(one)})`)
  if (found.length > choices.length)
    choices.push(`  and ${found.length - choices.length} older, which \`kavka topic trash\` lists`)
  const text = `The trash has ${found.length} topics named ${found[0]!.name}; select one:\n${choices.join('\n')}`
  throw new BrokerError(ErrorCode.INVALID_REQUEST, text)
}

export function trashTarget({ name, topicId }: TrashedTopicSummary): Target {
  return { type: 'deleted topic', name, id: topicId }
}

export function trashedTopicText(topic: TrashedTopicSummary): string {
  const facts = [`deleted ${timeText(topic.deletedAtMs)}`, counted(topic.partitionCount, 'partition'), sizeText(topic)]
  return `topic ${topic.name} (${facts.join(', ')})`
}

export function timeText(timeMs: number): string {
  return timeMs > NEVER_MS ? 'never' : new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z')
}

function sizeText({ sizeBytes, remoteBytes }: TrashedTopicSummary): string {
  return formatBytes(sizeBytes + remoteBytes)
}
