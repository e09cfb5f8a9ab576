/**
 * The ID of the cluster's bucket: `<generation>-<32 random hex digits>`. It is stored as a cluster-wide setting, which
 * nodes of every release replicate and keep in their snapshots.
 */
import { brokerConfigKeys } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext, Overrides } from '../decision.ts'
import { clusterOverrides } from '../effective-configs.ts'
import type { MetadataImage } from '../image.ts'

const SETTING = brokerConfigKeys.kavkaBucketId.name

/** Returns null until a broker has marked the bucket. */
export function bucketIdOf(image: MetadataImage): string | null {
  const id = clusterOverrides(image).get(SETTING)
  return bucketGeneration(id) > 0 ? id! : null
}

/** Returns 0 for a missing or malformed ID. */
export function bucketGeneration(id: string | null | undefined): number {
  return Number(/^(\d{1,9})-[0-9a-f]{32}$/.exec(id ?? '')?.[1] ?? 0)
}

/** Each generation is recorded once, so a broker with stale metadata cannot replace the bucket with its own. */
export function checkBucketId(
  _context: DecisionContext,
  broker: string,
  before: Overrides,
  after: Overrides,
): ApiError | null {
  const [old, id] = [before.get(SETTING), after.get(SETTING)]
  if (id === undefined || id === old || (broker === '' && bucketGeneration(id) > bucketGeneration(old))) return null
  return apiError(
    ErrorCode.INVALID_CONFIG,
    `Cannot set ${SETTING}: the brokers maintain it. To use another bucket, run \`kavka bucket adopt\`.`,
  )
}
