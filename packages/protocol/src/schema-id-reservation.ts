/**
 * The reserved schema IDs, and their form as the setting `OWNER:FLOOR:CEILING` of release 0.4.0. Restore points keep
 * that form, and operators can still set or delete the setting.
 */
import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType } from './config-resource-type.ts'
import type { SchemaIdReservationRecord as Reservation } from './gen/index.ts'

export const SchemaIdGapCause = { NONE: 0, LINK: 1, RESTORE: 2 } as const

export const NO_RESERVATION: Reservation = { owner: '', floor: 0, ceiling: 0, gapCause: SchemaIdGapCause.NONE, gap: 0 }

export const RESERVATION_SETTING = {
  resourceType: ConfigResourceType.BROKER,
  resourceName: '',
  name: brokerConfigKeys.kavkaSchemaRegistryReservedIds.name,
} as const

/** By `SchemaIdGapCause`. A gap has the owner `WORD+GAP`. */
const GAP_WORDS = ['', 'linked', 'restored']

export function gapReservation(gapCause: number, formerCeiling: number, gap: number): Reservation {
  return { owner: '', floor: formerCeiling + gap, ceiling: formerCeiling + gap, gapCause, gap }
}

export function reservationSetting({
  owner,
  floor,
  ceiling,
  gapCause,
  gap,
}: Reservation): typeof RESERVATION_SETTING & { readonly value: string } {
  const ownerText = gapCause === SchemaIdGapCause.NONE ? owner : `${GAP_WORDS[gapCause]}+${gap}`
  return { ...RESERVATION_SETTING, value: `${ownerText}:${floor}:${ceiling}` }
}

/** Returns null if the value is absent or malformed. */
export function parseReservation(value: string | null | undefined): Reservation | null {
  const match = /^(?:(linked|restored)\+(\d{1,15})|(.*)):(\d{1,15}):(\d{1,15})$/.exec(value?.trim() ?? '')
  if (match === null) return null
  const [, word = '', gap = 0, owner = '', floor, ceiling] = match
  return { owner, floor: Number(floor), ceiling: Number(ceiling), gapCause: GAP_WORDS.indexOf(word), gap: Number(gap) }
}
