const TOPIC_NAME_LENGTH_MAX = 249

/** Internal topics. */
export const GROUP_METADATA_TOPIC = '__consumer_offsets'
export const TRANSACTION_STATE_TOPIC = '__transaction_state'
export const SHARE_GROUP_STATE_TOPIC = '__share_group_state'
export const CLUSTER_METADATA_TOPIC = '__cluster_metadata'
/** It has no coordinator, so it is managed like a regular topic. Only brokers can write to it. */
export const REST_PROXY_STATE_TOPIC = '__rest_proxy_consumers'

const LEGAL = /^[a-zA-Z0-9._-]+$/
const INTERNAL: ReadonlySet<string> = new Set([GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC, SHARE_GROUP_STATE_TOPIC])

/** Validates a topic name. Returns Kafka's error message, or null if the name is valid. */
export function topicNameProblem(name: string): string | null {
  if (name === '') return 'Topic name is invalid: the empty string is not allowed'
  if (name === '.' || name === '..') return `Topic name is invalid: '${name}' is not allowed`
  if (name.length > TOPIC_NAME_LENGTH_MAX) {
    return `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${TOPIC_NAME_LENGTH_MAX}`
  }
  if (LEGAL.test(name)) return null
  return `Topic name is invalid: '${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
}

/** Returns true if `name` is a valid topic name. */
export function isTopicName(name: string): boolean {
  return topicNameProblem(name) === null
}

/**
 * Metric names replace dots with underscores. Two topics whose names are equal after this replacement would collide, so
 * they cannot both exist.
 */
export function unifiedTopicName(name: string): string {
  return name.replaceAll('.', '_')
}

export function isInternalTopic(name: string): boolean {
  return INTERNAL.has(name)
}
