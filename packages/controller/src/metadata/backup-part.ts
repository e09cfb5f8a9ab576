/**
 * The state of the continuous backup. Only the objects that its points lead to count.
 *
 *   active ──disabled, and the last point has expired──▶ deleting ──a broker has deleted its objects──▶ removed
 */
import { backupPointRecordCodec, backupRecordCodec } from '@kavka/protocol'
import type { BackupPointRecord, BackupRecord } from '@kavka/protocol'
import type { ImagePart } from './image-part.ts'
import { PersistentMap } from './persistent-map.ts'

export type BackupPoint = BackupPointRecord

export interface BackupState extends BackupRecord {
  /** Every sequence number from `firstSequence` up to this one has a point. */
  readonly nextSequence: number
  readonly points: PersistentMap<number, BackupPoint>
}

export const backupPart: ImagePart<
  { readonly current: BackupState | null },
  { backup: BackupRecord; 'backup-point': BackupPointRecord }
> = {
  empty: { current: null },
  records: {
    backup: {
      codec: backupRecordCodec,
      replay({ current }, { backupId, state, startedAtMs, firstSequence }) {
        if (state === 'removed') return { current: null }
        const record = { backupId, state, startedAtMs, firstSequence }
        if (current?.backupId !== backupId)
          return { current: { ...record, nextSequence: firstSequence, points: PersistentMap.empty() } }
        let { points } = current
        for (let sequence = current.firstSequence; sequence < firstSequence; sequence++)
          points = points.delete(sequence)
        return { current: { ...current, ...record, points } }
      },
    },
    'backup-point': {
      codec: backupPointRecordCodec,
      replay: ({ current }, point) => ({
        current: current && {
          ...current,
          nextSequence: point.sequence + 1,
          points: current.points.set(point.sequence, point),
        },
      }),
    },
  },
  *snapshot({ current }) {
    if (current === null) return
    yield backupRecord(current)
    for (const point of pointsOf(current)) yield { ...point, kind: 'backup-point' }
  },
}

export function backupRecord({
  backupId,
  state,
  startedAtMs,
  firstSequence,
}: BackupRecord): BackupRecord & { readonly kind: 'backup' } {
  return { kind: 'backup', backupId, state, startedAtMs, firstSequence }
}

/** Oldest first. */
export function pointsOf({ firstSequence, nextSequence, points }: BackupState): BackupPoint[] {
  return Array.from({ length: nextSequence - firstSequence }, (_, index) => points.get(firstSequence + index)!)
}

/** A *restore point* is a complete point. */
export function newestRestorePoint(backup: BackupState | null): BackupPoint | null {
  if (backup?.state !== 'active') return null
  for (let sequence = backup.nextSequence - 1; sequence >= backup.firstSequence; sequence--) {
    const point = backup.points.get(sequence)!
    if (point.isComplete) return point
  }
  return null
}
