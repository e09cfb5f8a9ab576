/** DeleteTopics (20) v1–6. Deletes topics by name or (v6+) by ID. */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
  DeleteTopicsResponseDeletableTopicResult,
  Encodable,
  Uuid,
} from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { apiError, checkRules, decided, decidedInParts, distinct, repeatedAmong } from '../decision.ts'
import type { TopicImage } from '../image.ts'

const VERSION_WITH_STATES = 6
const VERSION_WITH_DISABLED_ERROR = 3

interface Wanted {
  readonly name: string | null
  readonly topicId: Uuid
}

export function decideDeleteTopics(
  context: DecisionContext,
  request: DeleteTopicsRequest,
  version: number,
  nowMs: number,
): Decision<Encodable<DeleteTopicsResponse>> {
  const wanted =
    version >= VERSION_WITH_STATES ? request.topics : request.topicNames.map((name) => ({ name, topicId: ZERO_UUID }))
  if (!context.settings.config.deleteTopicEnable) return disabled(wanted, version)
  const repeated = repeatedAmong(wanted.map((one) => subjectOf(one, find(context, one))))
  const deleted = new Set<TopicImage>()
  const responses = distinct(wanted, nameAndId).map((one): Encodable<DeleteTopicsResponseDeletableTopicResult> => {
    const topic = find(context, one)
    if (repeated.has(subjectOf(one, topic)))
      return { ...one, ...apiError(ErrorCode.INVALID_REQUEST, 'The same topic was supplied more than once.') }
    if (!isTopic(topic)) return { ...one, ...topic }
    const rejection = checkRules(context, (rule) => rule.checkTopicChange?.(context, topic))
    if (rejection !== null) return { ...one, ...rejection }
    deleted.add(topic)
    return { name: topic.name, topicId: topic.id, ...apiError(ErrorCode.NONE) }
  })
  return decidedInParts(
    [...deleted].flatMap((topic) => [
      ...context.rules.flatMap((rule) => rule.recordsBeforeDeletion?.(context, topic, nowMs) ?? []),
      { kind: 'remove-topic', topicId: topic.id } as const,
    ]),
    { responses },
  )
}

function nameAndId({ name, topicId }: Wanted): string {
  return `${topicId}${name ?? ''}`
}

/** Returns the same key whether a topic is given by name or by ID. */
function subjectOf(wanted: Wanted, found: TopicImage | ApiError): string {
  return isTopic(found) ? found.id : nameAndId(wanted)
}

function disabled(wanted: readonly Wanted[], version: number): Decision<Encodable<DeleteTopicsResponse>> {
  const known = version >= VERSION_WITH_DISABLED_ERROR
  const error = apiError(
    known ? ErrorCode.TOPIC_DELETION_DISABLED : ErrorCode.INVALID_REQUEST,
    'Topic deletion is disabled.',
  )
  return decided([], { responses: wanted.map((one) => ({ ...one, ...error })) })
}

function find({ image }: DecisionContext, { name, topicId }: Wanted): TopicImage | ApiError {
  if (name !== null && topicId !== ZERO_UUID) {
    return apiError(ErrorCode.INVALID_REQUEST, 'You may not specify both topic name and topic id.')
  }
  if (name === null && topicId === ZERO_UUID) {
    return apiError(ErrorCode.INVALID_REQUEST, 'Neither topic name nor id were specified.')
  }
  if (name === null)
    return (
      image.topics.byId.get(topicId) ?? apiError(ErrorCode.UNKNOWN_TOPIC_ID, 'This server does not host this topic ID.')
    )
  const missing = apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'This server does not host this topic-partition.')
  return image.topics.byName.get(name) ?? missing
}

function isTopic(found: TopicImage | ApiError): found is TopicImage {
  return 'partitions' in found
}
