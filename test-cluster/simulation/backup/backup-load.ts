/** Plans the continuous backup of a run, and its restores. */
import type { Random } from '@kavka/kernel'
import { pickFrom } from '../operator/operator-load.ts'
import { damages } from '../swarm.ts'
import type { SwarmOptions } from '../swarm.ts'
import { chooseTierLoad } from '../tiering/tier-load.ts'

export interface BackupLoad {
  /** Otherwise only the backup uses the bucket. */
  readonly hasTiers: boolean
  /** No fault destroys data. Only such a run compacts `KEYED_TOPIC` and restores topics during its faults. */
  readonly isLossless: boolean
  /** The longest pause between two writes to `KEYED_TOPIC`. */
  readonly pauseMsMax: number
  /** The size of the cluster that is restored after the run, or 0. */
  readonly restoredNodeCount: number
}

/** The leading underscores keep the other producers away from these topics. */
export const KEYED_TOPIC = '__keyed'
export const CHAIN_TOPIC = '__chain'
export const COPY_PREFIX = '__copy-'

/** Adds a backup to half of the runs with tiered storage, and to a third of the others. */
export function withBackup(swarm: SwarmOptions, random: Random): SwarmOptions {
  const { operator, tempo } = swarm
  const hasTiers = swarm.tiering !== null
  if (random.below(hasTiers ? 2 : 3) > 0 || operator?.theme === 'small-disk') return swarm
  const pick = <T>(...values: readonly T[]): T => pickFrom(random, values)
  const tiering = swarm.tiering ?? { ...chooseTierLoad(random), isEnabledAtCreation: false }
  const isLossless = operator === null ? random.below(2) === 0 : ['trash', 'placement'].includes(operator.theme)
  const isLong = operator !== null || tempo.kind === 'calm'
  const properties = {
    ...tiering.properties,
    'kavka.backup.enable': 'true',
    'kavka.backup.interval.ms': isLong ? pick('2000', '5000') : '1000',
    'kavka.backup.retention.ms': pick('0', '3000', '8000'),
    ...(isLossless && operator !== null && { 'log.cleaner.backoff.ms': '1000' }),
  }
  const otherSizes = [1, 2, 3].filter((count) => count !== swarm.nodeCount)
  return {
    ...(isLossless ? withoutLosses(swarm) : swarm),
    tiering: { ...tiering, properties },
    backup: { hasTiers, isLossless, pauseMsMax: isLong ? 1_000 : 200, restoredNodeCount: pick(0, ...otherSizes) },
  }
}

function withoutLosses(swarm: SwarmOptions): SwarmOptions {
  const { operator, faultKinds } = swarm
  if (operator !== null)
    return { ...swarm, operator: { ...operator, steps: operator.steps.filter((step) => step !== 'replace-disk') } }
  return { ...swarm, cleansCoordinators: true, faultKinds: faultKinds.map((one) => (damages.has(one) ? 'kill' : one)) }
}
