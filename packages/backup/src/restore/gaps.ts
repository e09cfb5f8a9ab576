/**
 * How far a restore skips the numbers that the source may have given to clients after the point. The gaps grow with the
 * point's age, so they cover a busy source, and an earlier restore of the same point. Pure.
 */
import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import type { StartRestoreRequestSetting } from '@kavka/protocol'

/** Three years. Leader epochs and schema IDs are 32-bit integers. */
const AGE_SECONDS_MAX = 100_000_000
const RESERVED_IDS = brokerConfigKeys.kavkaSchemaRegistryReservedIds.name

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
 * The setting is `TOPIC_ID:FLOOR:CEILING`, and the registry continues above the ceiling of another topic. `own` is this
 * cluster's value. Returns the other settings, and the new reservation. A standby whose registry has not run has no
 * ceiling, so the owner `restored+GAP` also has the registry skip from the topic's highest ID.
 */
export function schemaIdGap(
  settings: readonly StartRestoreRequestSetting[],
  own: string,
  gap: number,
): { readonly others: StartRestoreRequestSetting[]; readonly reservation: StartRestoreRequestSetting } {
  const values = [own, settings.find(({ name }) => name === RESERVED_IDS)?.value ?? '']
  const ceiling = Math.max(...values.map((value) => Number(/\d+$/.exec(value)?.[0] ?? 0))) + gap
  return {
    others: settings.filter(({ name }) => name !== RESERVED_IDS),
    reservation: {
      resourceType: ConfigResourceType.BROKER,
      resourceName: '',
      name: RESERVED_IDS,
      value: `restored+${gap}:${ceiling}:${ceiling}`,
    },
  }
}
