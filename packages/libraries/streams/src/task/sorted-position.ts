/**
 * A sorted input is processed out of offset order. It commits its lowest unprocessed offset, and the metadata says
 * which of the later records are processed.
 */
import { storeTagOf } from '../state/store-tag.ts'
import { decodeCommitMetadata, encodeCommitMetadata } from './commit-metadata.ts'

/** Records are sorted by time, and then by offset. */
export interface SortKey {
  readonly time: number
  readonly offset: number
}

/** A record is processed if its offset is below `end` and its key is not after this one. */
export interface SortedPosition extends SortKey {
  readonly end: number
}

/** A task that has stopped at a record commits that record's offset, so that `kavka streams skip` can pass it. */
export interface FailedRecord extends SortKey {
  /** The lowest unprocessed offset. */
  readonly from: number
}

const POSITION = ':sorted-'
const FAILED = ':sorted-failed-'

export function compareKeys(one: SortKey, other: SortKey): number {
  return one.time - other.time || one.offset - other.offset
}

export function isSortedEntry(name: string): boolean {
  return name.includes(POSITION)
}

export function sortedEntries(topic: string, position: SortedPosition, failed?: FailedRecord): [string, number][] {
  const entriesOf = (infix: string, fields: object): [string, number][] =>
    Object.entries(fields).map(([field, value]) => [storeTagOf(topic) + infix + field, value])
  return [...entriesOf(POSITION, position), ...entriesOf(FAILED, failed ?? {})]
}

export function sortedPositionOf(topic: string, entries: ReadonlyMap<string, number>): SortedPosition | undefined {
  const [time, offset, end] = fieldsOf(entries, storeTagOf(topic) + POSITION, 'end')
  return time === undefined || offset === undefined || end === undefined ? undefined : { time, offset, end }
}

/** Turns the commit of a task that stopped at a failed record into an ordinary one. Returns others unchanged. */
export function resumable<Commit extends { topic: string; offset: number; metadata: string }>(commit: Commit): Commit {
  const { partitionTime, entries } = decodeCommitMetadata(commit.metadata)
  if (!entries.keys().some((name) => name.includes(FAILED))) return commit
  const [time, offset, from] = fieldsOf(entries, storeTagOf(commit.topic) + FAILED, 'from')
  const position = sortedPositionOf(commit.topic, entries)
  if (time === undefined || offset === undefined || from === undefined || position === undefined) return commit
  const isSkipped = commit.offset === offset + 1
  if (!isSkipped && commit.offset !== offset) return commit
  const reached = isSkipped ? { time, offset, end: Math.max(position.end, offset + 1) } : position
  const kept = [...entries].filter(([name]) => !isSortedEntry(name))
  const resumed = new Map([...kept, ...sortedEntries(commit.topic, reached)])
  return { ...commit, offset: from, metadata: encodeCommitMetadata({ partitionTime, entries: resumed }) }
}

function fieldsOf(entries: ReadonlyMap<string, number>, prefix: string, last: string): (number | undefined)[] {
  return ['time', 'offset', last].map((field) => entries.get(prefix + field))
}
