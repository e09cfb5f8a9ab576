/** Compares the settings that delete records. Pure. */
import type { TopicConfig } from '@kavka/kernel'

type Overrides = Readonly<Record<string, string>>
type Defaults = Pick<TopicConfig, 'retentionMs' | 'retentionBytes' | 'minCompactionLagMs'> & {
  readonly cleanupPolicy: readonly string[]
}

const NO_COMPACTION_DEADLINE = '9223372036854775807'

/**
 * Returns null if `wanted` deletes no record that `current` keeps. Otherwise it returns the overrides that delete only
 * what both would.
 */
export function cautiousCleanup(current: Overrides, wanted: Overrides, defaults: Defaults): Overrides | null {
  const [before, after] = [limitsOf(current, defaults), limitsOf(wanted, defaults)]
  if (after.ms >= before.ms && after.bytes >= before.bytes && after.lagMs >= before.lagMs) return null
  const longer = (key: 'ms' | 'bytes' | 'lagMs'): string => {
    const limit = Math.max(before[key], after[key])
    return limit === Infinity ? '-1' : String(limit)
  }
  const retention = { 'retention.ms': longer('ms'), 'retention.bytes': longer('bytes') }
  if (before.lagMs === Infinity || after.lagMs === Infinity) return { 'cleanup.policy': 'delete', ...retention }
  const lags = { 'min.compaction.lag.ms': longer('lagMs'), 'max.compaction.lag.ms': NO_COMPACTION_DEADLINE }
  return { 'cleanup.policy': before.policy, ...retention, ...(after.lagMs < before.lagMs && lags) }
}

/** Returns Infinity for a topic without compaction. */
export function compactionLagOf(overrides: Overrides, defaults: Defaults): number {
  return limitsOf(overrides, defaults).lagMs
}

function limitsOf(overrides: Overrides, defaults: Defaults) {
  const policy = overrides['cleanup.policy'] ?? defaults.cleanupPolicy.join()
  const limit = (part: string, name: string, fallback: number): number => {
    const value = Number(overrides[name] ?? fallback)
    return policy.includes(part) && value >= 0 && value < Number.MAX_SAFE_INTEGER ? value : Infinity
  }
  return {
    policy,
    ms: limit('delete', 'retention.ms', defaults.retentionMs),
    bytes: limit('delete', 'retention.bytes', defaults.retentionBytes),
    lagMs: limit('compact', 'min.compaction.lag.ms', defaults.minCompactionLagMs),
  }
}
