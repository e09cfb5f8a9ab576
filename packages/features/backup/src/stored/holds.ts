/**
 * A *hold* keeps a point from expiring while a restore reads it, even if the cluster that wrote the point still runs.
 *
 * A restore writes its hold and then reads the point's summary. Expiry deletes the summary and then reads the holds. At
 * least one of them therefore sees the other. The holds have fixed names, so no listing is needed.
 */
import { success } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { isLost } from '@kavka/tiering'
import type { Outcome } from '@kavka/tiering'
import { DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import type { StoredBackup } from './stored-backup.ts'

const SLOTS = 8

export interface Holder {
  readonly restoreId: Uuid
  readonly clusterId: string
  /** The backup of the restoring cluster. Its metadata knows whether the restore runs. */
  readonly ownBackupId: Uuid | null
}

interface Slot {
  readonly key: string
  /** Empty if the object is corrupt, and null if the slot is free. */
  readonly holder: Partial<Holder> | null
}

export function holderOf({ clusterId, image }: BackupContext, restoreId: Uuid): Holder {
  return { restoreId, clusterId, ownBackupId: image().backup.current?.backupId ?? null }
}

export async function findHold(stored: StoredBackup, sequence: number): Outcome<Slot | null> {
  const slots = await readSlots(stored, sequence)
  return slots.ok ? success(slots.value.find(({ holder }) => holder !== null) ?? null) : slots
}

/** Safe to repeat. A restore that loses its slot to a simultaneous one takes another slot when it is repeated. */
export async function placeHold(stored: StoredBackup, sequence: number, own: Holder): Work {
  const slots = await readSlots(stored, sequence)
  if (!slots.ok) return slots
  if (slots.value.some(({ holder }) => holder?.restoreId === own.restoreId)) return DONE
  const free = slots.value.find(({ holder }) => holder === null)
  if (free !== undefined) return stored.putJson(free.key, own)
  return problem(
    `${SLOTS} restores already read this point. Wait for one of them, or delete the holds of abandoned restores under ${stored.prefix}holds/`,
  )
}

export async function releaseHold(stored: StoredBackup, sequence: number, restoreId: Uuid): Work {
  const slots = await readSlots(stored, sequence)
  if (!slots.ok) return slots
  return stored.bucket.delete(slots.value.filter(({ holder }) => holder?.restoreId === restoreId).map(({ key }) => key))
}

async function readSlots(stored: StoredBackup, sequence: number): Outcome<Slot[]> {
  const keys = Array.from({ length: SLOTS }, (_, slot) => stored.holdKey(sequence, slot))
  const reads = await Promise.all(keys.map((key) => stored.bucket.uncachedJson<Holder>(key)))
  const slots: Slot[] = []
  for (const [slot, read] of reads.entries()) {
    if (!read.ok && !isLost(read.error)) return read
    slots.push({ key: keys[slot]!, holder: read.ok ? read.value : read.error.kind === 'corrupt' ? {} : null })
  }
  return success(slots)
}
