import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'

export const NO_TOPICS_HASH = '0'

export function existingTopics(names: Iterable<string>, { topics }: MetadataImage): TopicImage[] {
  return [...names].flatMap((name) => topics.byName.get(name) ?? [])
}

export function sortedTopicIds(names: Iterable<string>, image: MetadataImage): Uuid[] {
  return existingTopics(new Set(names), image)
    .map(({ id }) => id)
    .toSorted()
}

/** A 53-bit hash of the inputs of an assignment: the topics and their partition counts. */
export function topicsHash(topics: readonly TopicImage[]): string {
  if (topics.length === 0) return NO_TOPICS_HASH
  const text = topics
    .map(({ id, name, partitions }) => `${name}/${id}/${partitions.length}`)
    .toSorted()
    .join()
  return String(hash53(text))
}

/** Combines two multiplicative hashes. It need not be cryptographic, but 32 bits would collide too often. */
function hash53(text: string): number {
  let high = 0xdeadbeef
  let low = 0x41c6ce57
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index)
    high = Math.imul(high ^ unit, 0x9e3779b1)
    low = Math.imul(low ^ unit, 0x5f356495)
  }
  high = Math.imul(high ^ (high >>> 16), 0x85ebca6b) ^ Math.imul(low ^ (low >>> 13), 0xc2b2ae35)
  low = Math.imul(low ^ (low >>> 16), 0x85ebca6b) ^ Math.imul(high ^ (high >>> 13), 0xc2b2ae35)
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}

/** Converts the hash for a record. The codec accepts a bigint for values beyond the safe integer range. */
export function hashNumber(text: string): number {
  const number = Number(text)
  return Number.isSafeInteger(number) ? number : (BigInt(text) as unknown as number)
}
