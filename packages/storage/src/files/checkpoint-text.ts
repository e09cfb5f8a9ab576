/**
 * Parses and formats Kafka's checkpoint files: a version line, a count line, then one space-separated entry per line.
 * No I/O.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { crc32c } from '@kavka/protocol'
import type { LeaderEpoch, Offset, TopicPartition, Uuid } from '@kavka/protocol'
import type { OffsetRange } from '../partition-log.ts'

export interface EpochStart {
  readonly epoch: LeaderEpoch
  readonly startOffset: Offset
}

const VERSION = '0'
/**
 * A changed digit could move a log start offset and delete records, so the last entry of a file with partition values
 * is a checksum of the preceding entries. No topic can have this name. Kafka and earlier releases ignore the entry as
 * an unknown partition, and their files have none.
 */
const CHECKSUM_ENTRY = '#crc32c'
/** The length of a topic ID, so that the checksum is a valid value in every file. */
const CHECKSUM_DIGITS = 22
/** The version line and a count line of one to eight digits. */
const HEADER_BYTES_MIN = 4
const HEADER_BYTES_MAX = 11

export interface PartitionValue<T extends string | number> {
  readonly topicPartition: TopicPartition
  readonly value: T
}

/** Returns null if the field is invalid. */
export type ParseValue<T> = (field: string) => T | null

export const parseOffset: ParseValue<Offset> = (field) => (isCount(Number(field)) ? (Number(field) as Offset) : null)
export const parseTopicId: ParseValue<Uuid> = (field) => (/^[\w-]{22}$/.test(field) ? (field as Uuid) : null)

/** Parses `topic partition value` entries. The error message does not include the file name. */
export function parsePartitionValues<T extends string | number>(
  text: string,
  parseValue: ParseValue<T>,
): Result<PartitionValue<T>[], string> {
  const parsed = parseEntries(text, 3, ([topic, partition, field]) => {
    const value = parseValue(field!)
    return isCount(Number(partition)) && value !== null
      ? { topicPartition: { topic: topic!, partition: Number(partition) }, value }
      : null
  })
  if (!parsed.ok) return parsed
  const last = parsed.value.at(-1)
  if (last?.topicPartition.topic !== CHECKSUM_ENTRY) return parsed
  const entries = parsed.value.slice(0, -1)
  return Number(last.value) === checksumOf(linesOf(entries)) ? success(entries) : failure('checksum mismatch')
}

export function formatPartitionValues(entries: readonly PartitionValue<string | number>[]): string {
  if (entries.length === 0) return `${VERSION}\n0\n`
  const lines = linesOf(entries)
  return `${VERSION}\n${entries.length + 1}\n${lines}${checksumLineOf(lines)}`
}

/**
 * Corrects a corrupt file that lists its entries twice, or returns null. One half must match the checksum or the other
 * half. Line breaks and the count can be corrupt too, so the halves are found by their length.
 */
export function correctRepeatedEntries(content: Buffer): string | null {
  const text = content.toString('latin1')
  const end = text.length - checksumLineOf('').length
  for (let start = HEADER_BYTES_MIN + (end % 2); start <= HEADER_BYTES_MAX && start < end; start += 2) {
    const middle = (start + end) / 2
    const halves = [text.slice(start, middle), text.slice(middle, end)]
    const intact = halves.find((half) => halves[0] === halves[1] || text.endsWith(checksumLineOf(half + half)))
    if (intact?.endsWith('\n') === true) return `${VERSION}\n${intact.split('\n').length - 1}\n${intact}`
  }
  return null
}

function checksumLineOf(lines: string): string {
  return `${CHECKSUM_ENTRY} 0 ${String(checksumOf(lines)).padStart(CHECKSUM_DIGITS, '0')}\n`
}

function linesOf(entries: readonly PartitionValue<string | number>[]): string {
  return entries.map(({ topicPartition: { topic, partition }, value }) => `${topic} ${partition} ${value}\n`).join('')
}

export function hasChecksumEntry(text: string): boolean {
  return text.includes(`\n${CHECKSUM_ENTRY} `)
}

function checksumOf(lines: string): number {
  return crc32c(Buffer.from(lines)) >>> 0
}

/** `leader-epoch-checkpoint`: `epoch startOffset`, ascending. */
export function parseLeaderEpochs(text: string): Result<EpochStart[], string> {
  return parseEntries(text, 2, ([epoch, startOffset]) => {
    const entry = { epoch: Number(epoch) as LeaderEpoch, startOffset: Number(startOffset) as Offset }
    return isCount(entry.epoch) && isCount(entry.startOffset) ? entry : null
  })
}

export function formatLeaderEpochs(entries: readonly EpochStart[]): string {
  const lines = entries.map((entry) => `${entry.epoch} ${entry.startOffset}\n`)
  return `${VERSION}\n${lines.length}\n${lines.join('')}`
}

/** `lost-offsets-checkpoint`: `firstOffset endOffset`, ascending. */
export function parseOffsetRanges(text: string): Result<OffsetRange[], string> {
  return parseEntries(text, 2, ([first, end]) => {
    const [firstOffset, endOffset] = [Number(first), Number(end)]
    return isCount(firstOffset) && isCount(endOffset) && firstOffset < endOffset ? { firstOffset, endOffset } : null
  })
}

export function formatOffsetRanges(ranges: readonly OffsetRange[]): string {
  const lines = ranges.map(({ firstOffset, endOffset }) => `${firstOffset} ${endOffset}\n`)
  return `${VERSION}\n${lines.length}\n${lines.join('')}`
}

function parseEntries<T>(text: string, width: number, parse: (fields: string[]) => T | null): Result<T[], string> {
  if (text.length === 0) return success([])
  // Bytes that are not UTF-8, such as the filler of an unreadable block, would make a useless message.
  if (text.includes('\uFFFD')) return failure('it has unreadable or invalid bytes')
  const lines = text.split('\n').filter((line, index) => index < 2 || line.trim().length > 0)
  if (lines[0]!.trim() !== VERSION) return failure(`its version line is "${lines[0]}", expected "${VERSION}"`)
  const count = Number((lines[1] ?? '').trim() || Number.NaN)
  if (!isCount(count)) return failure(`its count line is "${lines[1] ?? ''}"`)
  if (lines.length - 2 !== count) return failure(`it declares ${count} entries but contains ${lines.length - 2}`)
  const entries: T[] = []
  for (const line of lines.slice(2)) {
    const fields = line.trim().split(/\s+/)
    const entry = fields.length === width ? parse(fields) : null
    if (entry === null) return failure(`the line "${line}" is malformed`)
    entries.push(entry)
  }
  return success(entries)
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0
}
