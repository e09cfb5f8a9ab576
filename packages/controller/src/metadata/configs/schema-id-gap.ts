import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext } from '../decision.ts'
import { clusterOverrides } from '../effective-configs.ts'
import type { MetadataRecord } from '../records.ts'

const SETTING = brokerConfigKeys.kavkaSchemaRegistryReservedIds.name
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
  // The source may have skipped IDs in the same way, which its topic does not show.
  const gap = SCHEMA_ID_GAP + random.below(RANDOM_BLOCKS_MAX) * BLOCK_SIZE
  const ceiling = reservationIn(clusterOverrides(image)).ceiling + gap
  return [reservationRecord(`linked+${gap}:${ceiling}:${ceiling}`)]
}

/** An unclean election can lose registrations too. Their IDs are at most the ceiling, which becomes the floor. */
export function lostSchemasGap({ image, settings }: DecisionContext, topic: string): MetadataRecord[] {
  if (topic !== settings.config.kavkaSchemaRegistryTopic) return []
  const { owner, floor, ceiling } = reservationIn(clusterOverrides(image))
  return floor < ceiling ? [reservationRecord(`${owner}:${ceiling}:${ceiling}`)] : []
}

/**
 * Records can have schema IDs although no schemas topic has arrived. One unused gap is enough, and a gap for the
 * cutover of each topic could exhaust the IDs.
 */
export function absentSchemasGap(context: DecisionContext): MetadataRecord[] {
  const { image, settings } = context
  const topic = settings.config.kavkaSchemaRegistryTopic
  const { owner } = reservationIn(clusterOverrides(image))
  return image.topics.byName.has(topic) || owner.startsWith('linked+') ? [] : schemaIdGap(context, topic)
}

/** A reservation that the registry has sent before a cutover or an unclean election must not replace the gap. */
export function checkSchemaIdGap(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): ApiError | null {
  const [current, next] = [reservationIn(before), reservationIn(after)]
  const isGuarded = next.owner !== '' && (current.owner.startsWith('linked+') || current.owner === next.owner)
  return isGuarded && next.floor < current.floor
    ? apiError(
        ErrorCode.INVALID_CONFIG,
        `The cluster has skipped the schema IDs up to ${current.floor}, so ${SETTING} cannot start below that ID`,
      )
    : null
}

function reservationIn(overrides: ReadonlyMap<string, string>) {
  const [, owner = '', floor = 0, ceiling = 0] = /^(.*):(\d+):(\d+)$/.exec(overrides.get(SETTING) ?? '') ?? []
  return { owner, floor: Number(floor), ceiling: Number(ceiling) }
}

function reservationRecord(value: string): MetadataRecord {
  return { kind: 'config', resourceType: ConfigResourceType.BROKER, resourceName: '', name: SETTING, value }
}
