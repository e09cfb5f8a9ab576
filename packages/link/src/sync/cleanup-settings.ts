/** Compares the settings that delete records. Pure. */
import type { TopicConfig } from '@kavka/kernel'

type Settings = Readonly<Record<string, string>>
type Cleanup = Pick<TopicConfig, 'retentionMs' | 'retentionBytes'> & { readonly cleanupPolicy: readonly string[] }

/**
 * Returns null if `wanted` deletes no record that `current` keeps. Otherwise it returns the overrides that delete only
 * what both would.
 */
export function cautiousCleanup(current: Cleanup, wanted: Settings, defaults: Cleanup): Settings | null {
  const before = limitsOf(current)
  const after = limitsOf({
    cleanupPolicy: wanted['cleanup.policy']?.split(/\s*,\s*/) ?? defaults.cleanupPolicy,
    retentionMs: Number(wanted['retention.ms'] ?? defaults.retentionMs),
    retentionBytes: Number(wanted['retention.bytes'] ?? defaults.retentionBytes),
  })
  if (after.ms >= before.ms && after.bytes >= before.bytes && (before.compacts || !after.compacts)) return null
  const longer = (key: 'ms' | 'bytes'): string => {
    const limit = Math.max(before[key], after[key])
    return Number.isSafeInteger(limit) ? String(limit) : '-1'
  }
  return {
    'cleanup.policy': before.compacts && after.compacts ? current.cleanupPolicy.join() : 'delete',
    'retention.ms': longer('ms'),
    'retention.bytes': longer('bytes'),
  }
}

function limitsOf({ cleanupPolicy, retentionMs, retentionBytes }: Cleanup) {
  const limit = (value: number): number =>
    value >= 0 && value < Number.MAX_SAFE_INTEGER && cleanupPolicy.includes('delete') ? value : Infinity
  return { compacts: cleanupPolicy.includes('compact'), ms: limit(retentionMs), bytes: limit(retentionBytes) }
}
