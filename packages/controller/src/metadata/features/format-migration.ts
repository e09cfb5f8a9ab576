/**
 * This release reads every format, but writes none below level 5. The active controller therefore raises a lower level
 * by itself once no node of an earlier release is left. Until then, brokers apply no metadata and stay fenced, and no
 * node takes a snapshot, so the earlier release can still be started.
 */
import type { NodeId } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { logIdOf, logIdRecord } from '../log-id.ts'
import type { MetadataRecord } from '../records.ts'
import { FORMAT_FEATURE, FormatLevel, formatLevel } from './format-level.ts'
import { HANDOVER_FEATURE } from './handover.ts'
import { migrationRecords } from './legacy-records.ts'

/** An image without features belongs to a cluster that is not created yet. */
export function awaitsMigration(image: Pick<MetadataImage, 'features'>): boolean {
  return image.features.size > 0 && formatLevel(image) < FormatLevel.V0_5
}

/**
 * The brokers and voters that have not registered with this release, including stopped ones. Release 0.8.0 is the first
 * to register the handover feature. Other controllers do not count: a static quorum cannot unregister a former voter.
 */
export function nodesAwaitedByMigration(
  { brokers, controllers }: MetadataImage,
  voterIds: readonly NodeId[],
): NodeId[] {
  const awaited = [
    ...brokers.keys().filter((id) => !brokers.get(id)!.features.has(HANDOVER_FEATURE.name)),
    ...voterIds.filter((id) => controllers.get(id)?.features.has(HANDOVER_FEATURE.name) !== true),
  ]
  return [...new Set(awaited)].toSorted((one, other) => one - other)
}

/** One atomic batch, or nothing while the migration is not due. */
export function formatMigration({ image, random }: DecisionContext, voterIds: readonly NodeId[]): MetadataRecord[] {
  if (!awaitsMigration(image) || nodesAwaitedByMigration(image, voterIds).length > 0) return []
  return [
    { kind: 'feature-level', name: FORMAT_FEATURE.name, level: FormatLevel.V0_5 },
    ...migrationRecords(image),
    ...(logIdOf(image) === null ? [logIdRecord(0, random)] : []),
  ]
}
