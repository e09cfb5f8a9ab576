/**
 * A reversed topic gets the settings of its former copy. They are outdated if this cluster has changed its own while
 * the first link could not follow, and would then delete records that only this cluster keeps.
 */
import type { LinkPorts } from '../link-ports.ts'
import { cautiousCleanup } from '../source/cleanup-settings.ts'
import { isTopicDenial } from '../source/permissions.ts'
import { currentSettings } from '../source/replica-settings.ts'
import type { Source } from '../source/source.ts'
import { mergedSettings } from '../source/topic-settings.ts'
import { localSettings } from './return-settings.ts'

const CLEANUP_KEYS = ['cleanup.policy', 'retention.ms', 'retention.bytes', 'min.compaction.lag.ms']

/** The returned function says why a topic cannot be reversed, or returns null. */
export async function cleanupObstacles(
  ports: LinkPorts,
  source: Source,
  names: readonly string[],
): Promise<(topic: string) => string | null> {
  const defaults = ports.topicConfig('')
  const [local, settingsOf] = await Promise.all([localSettings(ports, names), currentSettings(source, names, defaults)])
  return (topic) => {
    const read = settingsOf(topic)
    // `refuseDeniedTopics` refuses the whole command.
    if (!read.ok)
      return isTopicDenial(read.error) ? null : `Failed to read its settings in the source: ${read.error.message}`
    const [ours, theirs] = [mergedSettings(local.get(topic)!, defaults).configs, read.value.configs]
    if (cautiousCleanup(ours, theirs, defaults) === null) return null
    const differences = CLEANUP_KEYS.filter((key) => key in ours && key in theirs && ours[key] !== theirs[key]).map(
      (key) => `${key} is ${ours[key]} here and ${theirs[key]} there`,
    )
    return `The source's settings would delete records that this cluster keeps: ${differences.join(', ')}. Set the intended values in both clusters, and repeat the command. If they delete more here, first save the records that the source lacks`
  }
}
