import { gapReservation, SchemaIdGapCause } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import { reservationRecord, reservedSchemaIds } from '../schema-ids/reservation.ts'

const SCHEMA_ID_GAP = 10_000
const BLOCK_SIZE = 1_000
const RANDOM_BLOCKS_MAX = 1_000

/**
 * A failover or a reversal of the schemas topic can lose registrations whose IDs are in records and in the caches of
 * clients. The registry continues above a reservation that its topic does not own. The
 * ceiling is stale if the registry has not run, so the registry also skips the gap from the topic's highest ID.
 * A promotion needs the gap too, because the link does not copy the reservation of a source that has lost schemas.
 */
export function schemaIdGap({ image, settings, random }: DecisionContext, topic: string): MetadataRecord[] {
  if (topic !== settings.config.kavkaSchemaRegistryTopic) return []
  // The source may have skipped IDs in the same way, which its topic does not show.
  const gap = SCHEMA_ID_GAP + random.below(RANDOM_BLOCKS_MAX) * BLOCK_SIZE
  return [reservationRecord(gapReservation(SchemaIdGapCause.LINK, reservedSchemaIds(image).ceiling, gap))]
}

/** An unclean election can lose registrations too. Their IDs are at most the ceiling, which becomes the floor. */
export function lostSchemasGap({ image, settings }: DecisionContext, topic: string): MetadataRecord[] {
  if (topic !== settings.config.kavkaSchemaRegistryTopic) return []
  const reserved = reservedSchemaIds(image)
  return reserved.floor < reserved.ceiling ? [reservationRecord({ ...reserved, floor: reserved.ceiling })] : []
}

/**
 * Records can have schema IDs although no schemas topic has arrived. One unused gap is enough, and a gap for the
 * cutover of each topic could exhaust the IDs.
 */
export function absentSchemasGap(context: DecisionContext): MetadataRecord[] {
  const { image, settings } = context
  const topic = settings.config.kavkaSchemaRegistryTopic
  const hasGap = reservedSchemaIds(image).gapCause === SchemaIdGapCause.LINK
  return image.topics.byName.has(topic) || hasGap ? [] : schemaIdGap(context, topic)
}
