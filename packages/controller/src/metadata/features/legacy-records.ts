/**
 * Below format level 5, the log ID and the reserved schema IDs are stored as configs. The migration to level 5 replaces
 * the configs with records of their own.
 */
import { ConfigResourceType, NO_RESERVATION, parseReservation, RESERVATION_SETTING } from '@kavka/protocol'
import { resourceKey } from '../image.ts'
import type { MetadataImage } from '../image.ts'
import type { ConfigRecord, MetadataRecord } from '../records.ts'

type Setting = Pick<ConfigRecord, 'resourceType' | 'resourceName' | 'name'>

/** No API reads or writes this resource. */
export const LOG_ID_SETTING: Setting = {
  resourceType: ConfigResourceType.BROKER_LOGGER,
  resourceName: 'metadata-log',
  name: 'kavka.metadata.log.id',
}

/** Converts either setting to its record. */
export function currentForm(record: MetadataRecord): MetadataRecord {
  if (record.kind !== 'config') return record
  if (isSame(record, LOG_ID_SETTING) && record.value !== null) return { kind: 'log-id', logId: record.value }
  if (!isSame(record, RESERVATION_SETTING)) return record
  return { kind: 'schema-id-reservation', ...(parseReservation(record.value) ?? NO_RESERVATION) }
}

/** These records must be in one atomic batch with the new format level. */
export function migrationRecords(image: MetadataImage): MetadataRecord[] {
  return [LOG_ID_SETTING, RESERVATION_SETTING].flatMap((setting) => {
    const record = { kind: 'config', ...setting, value: storedValue(image, setting) } as const
    if (record.value === null) return []
    // An unclean election before the migration writes a newer reservation.
    const isReplaced = setting === RESERVATION_SETTING && image.schemaIds !== NO_RESERVATION
    return [...(isReplaced ? [] : [currentForm(record)]), { ...record, value: null }]
  })
}

export function legacyLogId(image: MetadataImage): string | null {
  return storedValue(image, LOG_ID_SETTING)
}

export function legacyReservation(image: MetadataImage): MetadataImage['schemaIds'] | null {
  return parseReservation(storedValue(image, RESERVATION_SETTING))
}

function storedValue({ configs }: MetadataImage, { resourceType, resourceName, name }: Setting): string | null {
  return configs.get(resourceKey(resourceType, resourceName))?.get(name) ?? null
}

function isSame(one: Setting, other: Setting): boolean {
  return one.name === other.name && one.resourceType === other.resourceType && one.resourceName === other.resourceName
}
