/** Decides which of the source's records a copy may have compacted. */
import { ClientError } from '@kavka/client'
import type { LinkPorts } from '../link-ports.ts'
import { compactionLagOf } from '../source/cleanup-settings.ts'
import { currentSettings } from '../source/replica-settings.ts'
import type { Source } from '../source/source.ts'
import type { ComparedRange } from './compare-logs.ts'

export type CompactionRule = Required<Pick<ComparedRange, 'isCompacted' | 'protectionOf'>>

/** The local settings can be outdated during a pause and after a failover, so those of both clusters count. */
export async function compactionRules(
  { topicConfig, calendar }: LinkPorts,
  source: Source,
  names: readonly string[],
): Promise<(topic: string) => CompactionRule> {
  const defaults = topicConfig('')
  const compacted = new Set(names.filter((name) => topicConfig(name).cleanupPolicy.includes('compact')))
  const settingsOf = await currentSettings(source, [...compacted], defaults)
  return (topic) => {
    if (!compacted.has(topic)) return { isCompacted: false, protectionOf: () => 'although the topic is not compacted' }
    const theirs = settingsOf(topic)
    if (!theirs.ok) throw new ClientError(`Failed to read the source's settings: ${theirs.error.message}`)
    const lagMs = Math.max(topicConfig(topic).minCompactionLagMs, compactionLagOf(theirs.value.configs, defaults))
    const reason =
      lagMs === Infinity ? 'which the source does not compact' : 'which is younger than min.compaction.lag.ms'
    return {
      isCompacted: true,
      protectionOf: (timestampMs) => (lagMs > 0 && timestampMs > calendar.wallMs() - lagMs ? reason : null),
    }
  }
}
