/**
 * The key hash of `LegacyPartitioner`. It differs from murmur2 in two ways that must stay, or keys would move to other
 * partitions. Products are rounded to doubles before they are cut to 32 bits. An incomplete last word is mixed in
 * twice: first padded with zeros, and then as the tail.
 */
const SEED = 0x9747b28c
const MULTIPLIER = 0x5bd1e995

export function legacyPartitionOfKey(key: Uint8Array, partitions: number): number {
  let hash = SEED ^ key.length
  let word = 0
  for (let at = 0; at < key.length; at += 4) {
    word = key[at]! | ((key[at + 1] ?? 0) << 8) | ((key[at + 2] ?? 0) << 16) | ((key[at + 3] ?? 0) << 24)
    hash = (hash * MULTIPLIER) ^ (fold(word * MULTIPLIER, 24) * MULTIPLIER)
  }
  if (key.length % 4 > 0) hash = (hash ^ word) * MULTIPLIER
  return (fold(fold(hash, 13) * MULTIPLIER, 15) & 0x7fffffff) % partitions
}

function fold(value: number, shift: number): number {
  return value ^ (value >>> shift)
}
