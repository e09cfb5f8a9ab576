/** The ID of the metadata log, which tells two logs with one cluster ID apart. */
import type { Random } from '@kavka/kernel'
import { uuidFromBytes } from '@kavka/protocol'
import { currentForm, legacyLogId } from './features/legacy-records.ts'
import type { MetadataImage } from './image.ts'
import type { MetadataRecord } from './records.ts'

/** The ID starts with the time at which the log was created. That time is 0 if an earlier version created it. */
export function logIdRecord(createdMs: number, random: Random): Extract<MetadataRecord, { kind: 'log-id' }> {
  return { kind: 'log-id', logId: `${createdMs}-${uuidFromBytes(Buffer.from(random.bytes(16)))}` }
}

export function logIdOf(image: MetadataImage): string | null {
  return image.logId ?? legacyLogId(image)
}

export function logIdIn(records: readonly MetadataRecord[]): string | null {
  return records.map(currentForm).find((record) => record.kind === 'log-id')?.logId ?? null
}
