/** Plans the tiered storage of a run: its broker settings, its topic settings, and the faults of the bucket. */
import type { Random } from '@kavka/kernel'
import type { ObjectStoreFaults } from '@kavka/testkit'

export interface TierLoad {
  readonly properties: Readonly<Record<string, string>>
  /** Otherwise topics are tiered later, when they already have records. */
  readonly isEnabledAtCreation: boolean
  /** If set, uploads are stopped and resumed. Without the operator profile, tiers are also disabled. */
  readonly changesSettings: boolean
  /** `retention.bytes` of the plain producers' permanent topic. The operator profile ignores it. */
  readonly retentionBytes: number
  readonly latencyMs: number
  /** The bucket has one of these sets of faults at a time, or none. */
  readonly storeFaults: readonly Partial<ObjectStoreFaults>[]
  /** The bucket loses some of the uploaded objects. */
  readonly losesObjects?: boolean
}

const LATE_WRITE_MS_MAX = 3_000

const SHARE_OF_SEEDS = 3
const STORE_FAULTS: readonly Partial<ObjectStoreFaults>[] = [
  { outage: true },
  { denied: true },
  { failureRate: 0.3 },
  { lostResponseRate: 0.3 },
  { lateWriteRate: 0.3, lateWriteMsMax: LATE_WRITE_MS_MAX },
  // A slow upload outlasts the leadership that started it.
  { slowRate: 0.5, slowMsMax: 5_000 },
  { staleListingMs: 2_000 },
]

export function chooseTiering(random: Random): TierLoad | null {
  return random.below(SHARE_OF_SEEDS) > 0 ? null : chooseTierLoad(random)
}

export function chooseTierLoad(random: Random): TierLoad {
  const pick = <T>(...values: readonly T[]): T => values[random.below(values.length)]!
  return {
    properties: {
      'kavka.bucket.url': 's3://bucket/simulation',
      'remote.log.manager.task.interval.ms': pick('300', '1000', '1000', '3000'),
      'remote.log.manager.copier.thread.pool.size': pick('1', '10', '10'),
      'log.local.retention.ms': pick('1', '1000', '4000'),
      'log.local.retention.bytes': pick('-2', '-2', '1500'),
      'log.retention.check.interval.ms': pick('1000', '5000'),
      'log.initial.task.delay.ms': '500',
    },
    isEnabledAtCreation: random.below(3) > 0,
    changesSettings: random.below(3) === 0,
    retentionBytes: pick(-1, -1, 5_000),
    latencyMs: pick(1, 20, 150),
    storeFaults: STORE_FAULTS.filter(() => random.below(2) === 0),
    losesObjects: random.below(2) === 0,
  }
}

/** The settings that a topic is created with. */
export function tierSettingsOf(load: TierLoad | null): Readonly<Record<string, string>> {
  return load?.isEnabledAtCreation === true ? { 'remote.storage.enable': 'true' } : {}
}
