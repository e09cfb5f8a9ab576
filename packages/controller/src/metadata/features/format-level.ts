/**
 * The format level decides which stored formats the nodes may write. A new cluster starts at the newest level. An
 * upgraded cluster keeps its level, and can be rolled back, until the operator finalizes the upgrade. The level is a
 * finalized feature (KIP-584), so every release rejects the registration of a node that does not support it.
 * A cluster below level 5 is the exception: see `format-migration.ts`.
 */
import { ErrorCode, FORMAT_LEVEL_FEATURE } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import type { SupportedFeature } from '../records.ts'

/** Each level is named after the first release that reads it. */
export const FormatLevel = { V0_4: 4, V0_5: 5 } as const

export const FORMAT_FEATURE: SupportedFeature = {
  name: FORMAT_LEVEL_FEATURE,
  min: FormatLevel.V0_4,
  max: FormatLevel.V0_5,
}

/** The level never decreases. Level 4 is not stored, and stands for all earlier levels too. */
export function formatLevel({ features }: Pick<MetadataImage, 'features'>): number {
  return features.get(FORMAT_FEATURE.name) ?? FormatLevel.V0_4
}

/** A voter replicates the metadata log even without a registration, and its release is then unknown. */
export function checkVotersRegistered({ controllers }: MetadataImage, voterIds: readonly NodeId[]): ApiError | null {
  const unknown = voterIds.find((id) => !controllers.has(id))
  if (unknown === undefined) return null
  return apiError(
    ErrorCode.INVALID_UPDATE_VERSION,
    `Controller ${unknown} is not registered, so its version is unknown. Start it, or remove it from the quorum.`,
  )
}
