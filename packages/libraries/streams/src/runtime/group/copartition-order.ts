/**
 * Java sends copartition groups and their topics in the order of a `HashSet`. Apache Kafka rejects a member whose order
 * differs from the group's, so both can share a group only if this order is the same.
 */

/** The table of a `HashSet` with up to 12 elements. */
const BUCKETS = 16

/** Java orders two elements of one bucket by their insertion, which depends on internal names. Here they are sorted. */
export function inJavaOrder(groups: readonly (readonly string[])[]): string[][] {
  const ordered = groups.map((topics) => byBucket(topics.toSorted(), hashCodeOf))
  return byBucket(ordered, (topics) => topics.reduce((sum, topic) => (sum + hashCodeOf(topic)) | 0, 0))
}

function byBucket<Item>(items: readonly Item[], hashOf: (item: Item) => number): Item[] {
  const bucketOf = (item: Item): number => (hashOf(item) ^ (hashOf(item) >>> 16)) & (BUCKETS - 1)
  return items.toSorted((one, other) => bucketOf(one) - bucketOf(other))
}

/** Java's `String.hashCode`. */
function hashCodeOf(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index++) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  return hash
}
