/**
 * UpdateFeatures (57) v0–2. Finalizes feature levels atomically. The upgrade types (v1+) are 1 (upgrade), 2 (safe
 * downgrade) and 3 (unsafe downgrade). v0 has `allowDowngrade` instead.
 */
import { ErrorCode } from '@kavka/protocol'
import type {
  Encodable,
  UpdateFeaturesRequest,
  UpdateFeaturesRequestFeatureUpdateKey,
  UpdateFeaturesResponse,
} from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { apiError, decided, repeatedAmong } from '../decision.ts'
import { partitionChange } from '../records.ts'
import type { MetadataRecord } from '../records.ts'
import { clusterMinIsrRecords } from '../bootstrap.ts'
import { FORMAT_FEATURE, formatLevel } from './format-level.ts'
import { migrationRecords } from './legacy-records.ts'
import { ELIGIBLE_LEADER_REPLICAS, KRAFT_VERSION, supportedFeatures } from './supported-features.ts'
import { partitionsIn } from '../partition-index.ts'

const VERSION_WITHOUT_RESULTS = 2
const UPGRADE = 1
const UNSAFE_DOWNGRADE = 3

export function decideUpdateFeatures(
  context: DecisionContext,
  request: UpdateFeaturesRequest,
  version: number,
): Decision<Encodable<UpdateFeaturesResponse>> {
  const updates = request.featureUpdates
  const repeated = repeatedAmong(updates.map(({ feature }) => feature))
  const errors = updates.map((update) => {
    const twice = apiError(ErrorCode.INVALID_REQUEST, `${update.feature} is named more than once.`)
    return repeated.has(update.feature) ? twice : check(context, update, version)
  })
  const first = errors.find((error) => error !== null)
  if (first !== undefined) {
    // The request is atomic in every version, so the error is reported at the top level.
    const message = `The update failed for all features since the following feature had an error: ${first.errorMessage}`
    return decided([], { ...apiError(first.errorCode, message), results: [] })
  }
  const results = updates.map(({ feature }) => ({ feature, ...apiError(ErrorCode.NONE) }))
  const records = request.validateOnly ? [] : updates.flatMap((update) => recordsOf(context, update))
  return decided(records, { ...apiError(ErrorCode.NONE), results: version < VERSION_WITHOUT_RESULTS ? results : [] })
}

function check(
  { image }: DecisionContext,
  update: UpdateFeaturesRequestFeatureUpdateKey,
  version: number,
): ApiError | null {
  const { feature, maxVersionLevel: level, upgradeType } = update
  const supported = supportedFeatures.find(({ name }) => name === feature)
  const invalid = (why: string): ApiError =>
    apiError(ErrorCode.INVALID_UPDATE_VERSION, `Invalid update version ${level} for feature ${feature}. ${why}`)
  if (version > 0 && (upgradeType < UPGRADE || upgradeType > UNSAFE_DOWNGRADE))
    return invalid(`Upgrade type ${upgradeType} does not exist.`)
  if (supported === undefined)
    return invalid('The controller does not support the given upgrade/downgrade level: unknown feature.')
  if (level < supported.min || level > supported.max) {
    return invalid(
      `Local controller ${supported.max === 0 ? 'supports only level 0' : `supports versions ${supported.min}-${supported.max}`}.`,
    )
  }
  const unsupporting = [...image.brokers.values(), ...image.controllers.values()].filter(({ features }) => {
    const range = features.get(feature) ?? { min: 0, max: 0 }
    return level < range.min || level > range.max
  })
  if (unsupporting.length > 0)
    return invalid(`Node ${unsupporting[0]!.id} does not support it. Upgrade all nodes first.`)
  return level < (image.features.get(feature) ?? 0) ? checkDowngrade(update, version, invalid) : null
}

function checkDowngrade(
  update: UpdateFeaturesRequestFeatureUpdateKey,
  version: number,
  invalid: (why: string) => ApiError,
): ApiError | null {
  if (update.feature === KRAFT_VERSION) return invalid('A dynamic quorum cannot become static again.')
  if (update.feature === FORMAT_FEATURE.name) return invalid('A finalized upgrade cannot be undone.')
  const allowed = version === 0 ? update.allowDowngrade : update.upgradeType !== UPGRADE
  return allowed
    ? null
    : invalid(
        "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
      )
}

function recordsOf(
  { image, settings }: Pick<DecisionContext, 'image' | 'settings'>,
  { feature, maxVersionLevel: level }: UpdateFeaturesRequestFeatureUpdateKey,
): MetadataRecord[] {
  const record = { kind: 'feature-level', name: feature, level } as const
  if (feature === FORMAT_FEATURE.name) return level > formatLevel(image) ? [record, ...migrationRecords(image)] : []
  if (feature !== ELIGIBLE_LEADER_REPLICAS) return [record]
  return level === 0 ? [record, ...clearElr()] : [...clusterMinIsrRecords({ image, settings }), record]

  /**
   * While the feature is disabled, ELRs become stale, so they must be cleared. A leaderless partition keeps its ELR
   * until the next election, because only the ELR identifies its leader candidates.
   */
  function clearElr(): MetadataRecord[] {
    const led = [...partitionsIn(image, image.index.withElr)].filter(({ registration }) => registration.leader !== null)
    return led.map(({ topic, registration }) =>
      partitionChange(topic.id, registration.partition, { elr: [], lastKnownElr: [] }),
    )
  }
}
