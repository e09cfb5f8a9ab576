/** `partition.metadata` stores the topic ID, which distinguishes a recreated topic from its predecessor. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'

export const PARTITION_METADATA_FILE = 'partition.metadata'
export const TOPIC_ID_LOSS = 'the log can then become a stray log'
const TOPIC_ID_LENGTH = 22

/** The error message does not include the file name. */
export function parsePartitionMetadata(text: string): Result<Uuid, string> {
  const match = /^version:\s*(\d+)\s*\r?\ntopic_id:\s*([\w-]{22})(==)?\s*$/.exec(text)
  if (match === null) return failure('it is malformed')
  if (match[1] !== '0') return failure(`its version is ${match[1]}, expected 0`)
  return success(match[2] as Uuid)
}

export function formatPartitionMetadata(topicId: Uuid): string {
  return `version: 0\ntopic_id: ${topicId}`
}

/**
 * Returns the topic ID of a file that was written completely but has a corrupt byte, or null for a torn write. The ID
 * itself may be the corrupt part.
 */
export function salvageTopicId(content: Buffer): Uuid | null {
  const start = formatPartitionMetadata('' as Uuid).length
  const isComplete = content.length === start + TOPIC_ID_LENGTH && content.indexOf(0) === content.lastIndexOf(0)
  return isComplete ? (content.toString('latin1', start).replaceAll(/[^\w-]/g, 'A') as Uuid) : null
}

/** The file has no checksum, but two random IDs never differ in only one character. */
export function isCorruptTopicId(found: Uuid, expected: Uuid): boolean {
  return Array.from(found).filter((character, at) => character !== expected[at]).length === 1
}
