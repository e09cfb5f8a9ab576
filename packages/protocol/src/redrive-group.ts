/** Of the headers that name the origin of a share group's dead-letter record (KIP-1191). */
export const DLQ_HEADER_PREFIX = '__dlq.errors.'

/** The group in which `kavka queue redrive` commits its progress through a dead-letter queue (DLQ) topic. */
export function redriveGroupOf(deadLetterTopic: string): string {
  return `redrive.${deadLetterTopic}`
}
