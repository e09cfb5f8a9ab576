/** Reads and changes the range of schema IDs that the schema registry may assign. */
import {
  ErrorCode,
  NO_RESERVATION,
  parseReservation,
  RESERVATION_SETTING,
  reservationSetting,
  SchemaIdGapCause,
} from '@kavka/protocol'
import type { ReserveSchemaIdsRequest, SchemaIdReservationRecord as Reservation } from '@kavka/protocol'
import { apiError, decided } from '../decision.ts'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { legacyReservation } from '../features/legacy-records.ts'
import type { MetadataImage } from '../image.ts'
import type { MetadataRecord } from '../records.ts'

type Overrides = ReadonlyMap<string, string>

const SETTING = RESERVATION_SETTING.name

/** `configured` is the setting in a node's file, which applies until the first reservation. */
export function reservedSchemaIds(image: MetadataImage, configured = ''): Reservation {
  if (image.schemaIds !== NO_RESERVATION) return image.schemaIds
  return legacyReservation(image) ?? parseReservation(configured) ?? NO_RESERVATION
}

export function reservationRecord(reservation: Reservation): MetadataRecord {
  return { kind: 'schema-id-reservation', ...reservation }
}

export function decideReserveSchemaIds(
  { image }: DecisionContext,
  { owner, floor, ceiling }: ReserveSchemaIdsRequest,
): Decision<ApiError> {
  const next = { ...NO_RESERVATION, owner, floor, ceiling }
  const error = checkKeepsGap(reservedSchemaIds(image), next)
  return error === null ? decided([reservationRecord(next)], apiError(ErrorCode.NONE)) : decided([], error)
}

/** Adds the reservation to the cluster's settings, for the requests and restore points that treat it as a setting. */
export function withReservationSetting({ schemaIds }: MetadataImage, overrides: Overrides): Overrides {
  return schemaIds === NO_RESERVATION ? overrides : new Map(overrides).set(SETTING, reservationSetting(schemaIds).value)
}

export function checkReservationSetting(before: Overrides, after: Overrides): ApiError | null {
  const value = after.get(SETTING) ?? ''
  if (value === '' || value === before.get(SETTING)) return null
  const next = parseReservation(value)
  if (next === null) return apiError(ErrorCode.INVALID_CONFIG, `${SETTING} must have the form OWNER:FLOOR:CEILING`)
  return checkKeepsGap(parseReservation(before.get(SETTING)) ?? NO_RESERVATION, next)
}

/** A reservation that the registry has sent before a cutover or an unclean election must not replace the gap. */
function checkKeepsGap(current: Reservation, next: Reservation): ApiError | null {
  const isGuarded = current.gapCause === SchemaIdGapCause.LINK || current.owner === next.owner
  if (!isGuarded || next.floor >= current.floor) return null
  return apiError(
    ErrorCode.INVALID_CONFIG,
    `The cluster has skipped the schema IDs up to ${current.floor}, so a reservation cannot start below that ID`,
  )
}
