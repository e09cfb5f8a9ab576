/** Holds back the source's settings that would delete more records, until they are known to apply to the topic. */
import { topicOverrides } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { cautiousCleanup } from '../source/cleanup-settings.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'
import { confirmedTopics } from './confirmed-topics.ts'

type Cautious = SurveyedTopic & { readonly obstacle: string }

const UNCONFIRMED =
  "The source's new settings for retention or compaction apply once all partitions are being copied. Until then, the copy has settings that delete only what both the old and the new ones would"
const UNCERTAIN =
  "The source's defaults for retention or compaction apply once all replicas of the topic respond, because each broker has its own. Until then, the copy keeps more records. Start the missing broker, or set the values on the topic in the source"

/**
 * The settings can belong to a recreated or restored topic, and the copy then has the only records. Settings that
 * delete more therefore wait for a later fetch of each partition. Returns what these topics get meanwhile.
 */
export async function withheldCleanups(
  ports: LinkPorts,
  link: LinkRecord,
  due: readonly SurveyedTopic[],
): Promise<Map<SurveyedTopic, Cautious>> {
  const withheld = new Map<SurveyedTopic, Cautious>()
  for (const topic of due) {
    const cautious = cautiousOf(ports, topic)
    if (cautious !== null) withheld.set(topic, cautious)
  }
  const waiting = due.filter((topic) => withheld.get(topic)?.obstacle === UNCONFIRMED)
  for (const topic of await confirmedTopics(ports, link, waiting)) withheld.delete(topic)
  return withheld
}

function cautiousOf(ports: LinkPorts, topic: SurveyedTopic): Cautious | null {
  const { name, linked, configs, uncertain } = topic
  const defaults = ports.topicConfig('')
  // Only compaction removes records from a new copy before a later round can correct its settings.
  const initial = uncertain.includes('cleanup.policy') ? { ...configs, 'cleanup.policy': 'delete' } : configs
  const current = linked === null ? initial : Object.fromEntries(topicOverrides(ports.image(), name))
  const cleanup = cautiousCleanup(current, configs, defaults)
  if (cleanup === null) return null
  const certain = Object.fromEntries([
    ...Object.entries(configs).filter(([key]) => !uncertain.includes(key)),
    ...Object.entries(current).filter(([key]) => uncertain.includes(key)),
  ])
  const obstacle = cautiousCleanup(certain, configs, defaults) === null ? UNCONFIRMED : UNCERTAIN
  return { ...topic, configs: { ...configs, ...cleanup }, obstacle }
}
