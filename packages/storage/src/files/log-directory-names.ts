/**
 * Partition directories are named `<topic>-<partition>`. Deleted, stray, set-aside, future and moved ones also have a
 * unique ID and a suffix.
 */
import type { TopicPartition, Uuid } from '@kavka/protocol'

export type PartitionDirectory =
  | { readonly kind: 'partition'; readonly topicPartition: TopicPartition }
  | { readonly kind: 'delete' | 'stray' | 'aside' | 'future' | 'moved' }

const NAME_BYTES_MAX = 255
const LEAVING = /^(.+)-(\d+)\.([0-9a-f]{32})-(delete|stray|aside|future|moved)$/
const PRESENT = /^(.+)-(\d+)$/

/**
 * Returns null if the name is not a partition directory. The partition number follows the last dash, because topic
 * names can contain dashes.
 */
export function parsePartitionDirectory(name: string): PartitionDirectory | null {
  const leaving = LEAVING.exec(name)
  if (leaving !== null) return { kind: leaving[4] as 'delete' | 'stray' | 'aside' | 'future' | 'moved' }
  const present = PRESENT.exec(name)
  if (present === null) return null
  const partition = Number(present[2])
  if (partition > 0x7fff_ffff || String(partition) !== present[2]) return null
  return { kind: 'partition', topicPartition: { topic: present[1]!, partition } }
}

/** The partition of `topic` from which a directory with a suffix comes, or null. */
export function leavingPartitionOf(name: string, topic: string): number | null {
  const [, start, partition] = LEAVING.exec(name) ?? []
  const isShortened = start !== undefined && name.length === NAME_BYTES_MAX && topic.startsWith(start)
  return start === topic || isShortened ? Number(partition) : null
}

/** Shortens the topic name to fit the file name limit. `uniqueHex` keeps shortened names distinct. */
export function leavingDirectoryName(
  topicPartition: TopicPartition,
  uniqueHex: string,
  suffix: 'stray' | 'aside' | 'future' | 'moved' | 'trash',
): string {
  const tail = `-${topicPartition.partition}.${uniqueHex}-${suffix}`
  return `${topicPartition.topic.slice(0, NAME_BYTES_MAX - tail.length)}${tail}`
}

const FILE_OFFSET_DIGITS = 20

/** File prefix of a segment or snapshot: 20 decimal digits. */
export function offsetFileName(offset: number, suffix: SegmentSuffix): string {
  return `${String(offset).padStart(FILE_OFFSET_DIGITS, '0')}${suffix}`
}

/** The index files that are created and deleted together with a segment. */
export const INDEX_SUFFIXES = ['.index', '.timeindex', '.txnindex', '.txncheck'] as const

export type SegmentSuffix = '.log' | (typeof INDEX_SUFFIXES)[number] | '.snapshot'

const SUFFIXES: ReadonlySet<string> = new Set<SegmentSuffix>(['.log', ...INDEX_SUFFIXES, '.snapshot'])

export interface SegmentFile {
  readonly offset: number
  readonly suffix: SegmentSuffix
  readonly state: '' | '.deleted' | '.cleaned' | '.swap'
}

/** A cache for startup, when thousands of partitions have files with the same names. */
const parsedNames = new Map<string, SegmentFile | null>()
const PARSED_NAMES_MAX = 1_024

/** `00000000000000000042.index.deleted` → offset 42, `.index`, `.deleted`; null for other files. */
export function parseSegmentFile(name: string): SegmentFile | null {
  const known = parsedNames.get(name)
  if (known !== undefined) return known
  if (parsedNames.size === PARSED_NAMES_MAX) parsedNames.clear()
  const parsed = parse(name)
  parsedNames.set(name, parsed)
  return parsed
}

function parse(name: string): SegmentFile | null {
  const match = /^(\d{20})(\.[a-z]+)(\.deleted|\.cleaned|\.swap|)$/.exec(name)
  if (match === null || !SUFFIXES.has(match[2]!) || !Number.isSafeInteger(Number(match[1]))) return null
  return {
    offset: Number(match[1]),
    suffix: match[2] as SegmentSuffix,
    state: match[3] as '' | '.deleted' | '.cleaned' | '.swap',
  }
}

/** Encodes 16 bytes as a UUID. It never starts with a dash, which command lines would parse as an option. */
export function uuidText(bytes: Uint8Array): Uuid {
  const text = Buffer.from(bytes).toString('base64url')
  return (text.startsWith('-') ? `A${text.slice(1)}` : text) as Uuid
}
