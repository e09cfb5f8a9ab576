import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext } from '../decision.ts'
import { clusterOverrides } from '../effective-configs.ts'
import type { MetadataRecord } from '../records.ts'

const SCHEMA_ID_GAP = 10_000
const BLOCK_SIZE = 1_000
const RANDOM_BLOCKS_MAX = 1_000

/**
 * A failover or a reversal of the schemas topic can lose registrations whose IDs are in records and in the caches of
 * clients. The registry continues above a reservation (`OWNER:FLOOR:CEILING`) that its topic does not own. The
 * ceiling is stale if the registry has not run, so the owner `linked+GAP` also has it skip from the topic's highest ID.
 * A promotion needs the gap too, because the link does not copy the reservation of a source that has lost schemas.
 */
export function schemaIdGap({ image, settings, random }: DecisionContext, topic: string): MetadataRecord[] {
  if (topic !== settings.config.kavkaSchemaRegistryTopic) return []
  const { name } = brokerConfigKeys.kavkaSchemaRegistryReservedIds
  // The source may have skipped IDs in the same way, which its topic does not show.
  const gap = SCHEMA_ID_GAP + random.below(RANDOM_BLOCKS_MAX) * BLOCK_SIZE
  const reservation = clusterOverrides(image).get(name) ?? ''
  const ceiling = Number(/\d+$/.exec(reservation)?.[0] ?? 0) + gap
  return [
    {
      kind: 'config',
      resourceType: ConfigResourceType.BROKER,
      resourceName: '',
      name,
      value: `linked+${gap}:${ceiling}:${ceiling}`,
    },
  ]
}

/**
 * Records can have schema IDs although no schemas topic has arrived. One unused gap is enough, and a gap for the
 * cutover of each topic could exhaust the IDs.
 */
export function absentSchemasGap(context: DecisionContext): MetadataRecord[] {
  const { image, settings } = context
  const topic = settings.config.kavkaSchemaRegistryTopic
  const reservation = clusterOverrides(image).get(brokerConfigKeys.kavkaSchemaRegistryReservedIds.name) ?? ''
  return image.topics.byName.has(topic) || reservation.startsWith('linked+') ? [] : schemaIdGap(context, topic)
}

/** A reservation that the registry has sent before a cutover must not replace the gap. */
export function checkSchemaIdGap(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): ApiError | null {
  const { name } = brokerConfigKeys.kavkaSchemaRegistryReservedIds
  const gapEnd = Number(/^linked\+.*:(\d+):\d+$/.exec(before.get(name) ?? '')?.[1] ?? 0)
  const floor = Number(/:(\d+):\d+$/.exec(after.get(name) ?? '')?.[1] ?? gapEnd)
  return floor >= gapEnd
    ? null
    : apiError(
        ErrorCode.INVALID_CONFIG,
        `A cluster link has skipped the schema IDs up to ${gapEnd}, so ${name} cannot start below that ID`,
      )
}
