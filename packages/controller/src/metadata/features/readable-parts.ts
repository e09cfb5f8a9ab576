/**
 * Metadata compatibility in a mixed-version cluster. A node cannot replay the log past a record of an unknown type.
 * Each node therefore registers an additional feature for each image part that it can read. The records of a part are
 * written only when all registered nodes support the part. While such records exist, a node that does not support the
 * part cannot register.
 */
import { ErrorCode, FORMAT_LEVEL_FEATURE } from '@kavka/protocol'
import type { ApiError } from '../decision.ts'
import { apiError } from '../decision.ts'
import type { BrokerRegistration, MetadataImage } from '../image.ts'
import { imageParts } from '../image-parts.ts'
import type { PartImages, PartName } from '../image-parts.ts'
import { isEmptyPart, isPartRecord, partOf } from '../part-records.ts'
import type { MetadataRecord, SupportedFeature } from '../records.ts'
import { HANDOVER_FEATURE } from './handover.ts'
import { supportedFeatures } from './supported-features.ts'

const partNames = Object.keys(imageParts) as PartName[]

/** A node of 0.7.0 takes a node without these features for an older one, and falls back or rejects it. */
const BASELINE_FEATURES: readonly SupportedFeature[] = [
  'kavka.schema.validation',
  'kavka.unclean.recovery',
  'kavka.replica.rebuild',
  'kavka.reassignment.check',
  'kavka.extension.apis',
].map((name) => ({ name, min: 0, max: 1 }))

/** The features that this version registers. Clients see only `supportedFeatures`. */
export const registeredFeatures: readonly SupportedFeature[] = [
  ...supportedFeatures,
  ...BASELINE_FEATURES,
  HANDOVER_FEATURE,
  ...partNames.map((name) => ({ name: featureOf(name), min: 0, max: 1 })),
]

/** Whether a node lacks features that 0.7.0 registers. */
export function isBeforeBaseline({ features }: Pick<BrokerRegistration, 'features'>): boolean {
  return BASELINE_FEATURES.some(({ name }) => !features.has(name))
}

/**
 * Returns why the records must not be written yet, or null. Every request passes this check. At a finalized format
 * level, a release before 0.7.0 cannot register again, so the registration that it has left behind does not count.
 */
export function problemOfReaders(image: MetadataImage, records: readonly MetadataRecord[]): string | null {
  for (const part of new Set(records.filter((record) => isPartRecord(record)).map(partOf))) {
    const unable = [...image.brokers.values(), ...image.controllers.values()]
      .filter((node) => !image.features.has(FORMAT_LEVEL_FEATURE) || !isBeforeBaseline(node))
      .find(({ features }) => (features.get(featureOf(part))?.max ?? 0) === 0)
    if (unable !== undefined)
      return `Node ${unable.id} runs a version that cannot read this metadata (${part}): upgrade all nodes first.`
  }
  return null
}

/** Rejects the registration of a node that cannot read existing metadata. */
export function checkReadableParts(images: PartImages, supported: readonly SupportedFeature[]): ApiError | null {
  const unread = partNames.find((part) => {
    return !supported.some(({ name, max }) => name === featureOf(part) && max > 0) && !isEmptyPart(images, part)
  })
  if (unread === undefined) return null
  return apiError(
    ErrorCode.UNSUPPORTED_VERSION,
    `Unable to register because this version cannot read metadata that the cluster has (${unread}).`,
  )
}

function featureOf(part: PartName): string {
  return `kavka.metadata.${part}`
}
