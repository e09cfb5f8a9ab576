/**
 * How far a restore skips the numbers that the source may have given to clients after the point. The gaps grow with the
 * point's age, so they cover a busy source, and an earlier restore of the same point. Pure.
 */
import {
  gapReservation,
  parseReservation,
  RESERVATION_SETTING,
  reservationSetting,
  SchemaIdGapCause,
} from '@kavka/protocol'
import type { StartRestoreRequestSetting } from '@kavka/protocol'

/** Three years. Leader epochs and schema IDs are 32-bit integers. */
const AGE_SECONDS_MAX = 100_000_000

export interface Gaps {
  /** A consumer that has read lost records would skip new records with the same offsets. */
  readonly offsets: number
  /** A client ignores metadata with a lower leader epoch than it knows. */
  readonly leaderEpochs: number
  /** A deserializer would decode a record with the lost schema that it has cached. */
  readonly schemaIds: number
}

export function gapsAfter(ageMs: number): Gaps {
  const seconds = Math.min(AGE_SECONDS_MAX, Math.max(0, Math.floor(ageMs / 1_000)))
  return { offsets: 1_000_000_000 + 10_000 * seconds, leaderEpochs: 1_000_000 + seconds, schemaIds: 10_000 + seconds }
}

/**
 * Returns the other settings of the point, and a reservation above its ceiling and this cluster's. A standby whose
 * registry has not run has no ceiling, so the registry also skips the gap from the topic's highest ID.
 */
export function schemaIdGap(
  settings: readonly StartRestoreRequestSetting[],
  ownCeiling: number,
  gap: number,
): { readonly others: StartRestoreRequestSetting[]; readonly reservation: StartRestoreRequestSetting } {
  const ofPoint = parseReservation(settings.find(({ name }) => name === RESERVATION_SETTING.name)?.value)
  const ceiling = Math.max(ownCeiling, ofPoint?.ceiling ?? 0)
  return {
    others: settings.filter(({ name }) => name !== RESERVATION_SETTING.name),
    reservation: reservationSetting(gapReservation(SchemaIdGapCause.RESTORE, ceiling, gap)),
  }
}
