/**
 * How far the records of one partition of a dead-letter queue (DLQ) topic have been redriven. The committed offset
 * covers every group, so a redrive that ignores the metadata skips nothing. The metadata has the groups' own offsets.
 */
import type { CommittedOffset, ConsumerRecord } from '@kavka/client'
import { groupOf, originOf } from './dead-letter.ts'

export interface Progress {
  /** Every record before this offset is redriven. */
  readonly offset: number
  /** The offset after the last redriven record, for each group that was redriven on its own and still has records. */
  readonly groups: ReadonlyMap<string, number>
  /** This run has left a record for another group's redrive, so `offset` must not advance. */
  readonly isHeld: boolean
}

type DeadLetter = Pick<ConsumerRecord, 'offset' | 'headers'>
type Stored = Pick<CommittedOffset, 'offset' | 'metadata'>

export function progressOf(stored: Stored | undefined, logStartOffset: number): Progress {
  const groups = stored === undefined ? [] : groupOffsetsIn(stored).filter(([, offset]) => offset > logStartOffset)
  return { offset: Math.max(stored?.offset ?? 0, logStartOffset), groups: new Map(groups), isHeld: false }
}

/** The metadata repeats the offset. If a tool has moved the offset and kept the metadata, the offset decides. */
export function storedForm({ offset, groups }: Progress): Stored {
  return { offset, metadata: groups.size === 0 ? '' : JSON.stringify({ offset, groups: [...groups] }) }
}

function groupOffsetsIn({ offset, metadata }: Stored): readonly (readonly [string, number])[] {
  if (!metadata.startsWith(`{"offset":${offset},"groups":[`)) return []
  return (JSON.parse(metadata) as { groups: [string, number][] }).groups
}

export function isRedriven({ offset, groups }: Progress, record: DeadLetter): boolean {
  if (record.offset < offset) return true
  const group = groupOf(record)
  return group !== null && record.offset < (groups.get(group) ?? 0)
}

export function isSelected(
  progress: Progress,
  record: DeadLetter,
  { group, again }: { readonly group?: string | undefined; readonly again?: boolean | undefined },
): boolean {
  return (group === undefined || groupOf(record) === group) && (again === true || !isRedriven(progress, record))
}

/** Takes the records in order. No offset moves backwards, not even with `again`. */
export function advanced(progress: Progress, record: DeadLetter, isHandled: boolean, group?: string): Progress {
  const next = record.offset + 1
  const isHeld = progress.isHeld || !(isHandled || isRedriven(progress, record) || originOf(record) === null)
  const isAhead = isHandled && group !== undefined && next > (progress.groups.get(group) ?? 0)
  return {
    offset: isHeld ? progress.offset : Math.max(progress.offset, next),
    groups: isAhead ? new Map(progress.groups).set(group, next) : progress.groups,
    isHeld,
  }
}
