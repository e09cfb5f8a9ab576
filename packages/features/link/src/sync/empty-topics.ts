/**
 * A consumer can ask for a topic before the source has it, and a broker then creates it automatically. The request of
 * a producer looks the same, and a producer expects its topic. So the link permits the creation, and replaces the
 * topic only if the source gets one with that name while it has never had a record here.
 */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { LinkProblem, LinkRecord, Uuid } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { changeLink, discardedTopicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'
import { MarkedNames } from './ledger.ts'

/** Moves the empty topics that block one of `wanted` to the trash. Returns whether there was one. */
export async function discardEmptyTopics(
  ports: LinkPorts,
  link: LinkRecord,
  wanted: readonly SurveyedTopic[],
): Promise<boolean> {
  const automatic = new MarkedNames(ports, link, 'auto-created-topic')
  const { byId, byName } = ports.image().topics
  await automatic.remove(automatic.entries.filter((topicId) => !byId.has(topicId as Uuid)))
  const blocking = wanted
    .flatMap(({ name, linked }) => (linked === null ? (byName.get(name) ?? []) : []))
    .filter(({ id }) => automatic.has(id))
  // After a failure, the survey reports the conflict.
  const results = await attemptEach(blocking, async ({ id: topicId, name, partitions }) => {
    const queries = partitions.map(({ partition }) => ({ topic: name, partition, time: OffsetTime.LATEST }))
    const ends = await listOffsets(ports.local, queries, { isLogEnd: true, isOnce: true })
    if (!ends.every(({ value }) => value?.offset === 0)) return false
    await changeLink(ports, link.linkId, { kind: 'discard', topicId, nowMs: Math.floor(ports.calendar.wallMs()) })
    ports.logger.info(
      { event: 'link-empty-topic-replaced', link: link.name, topic: name },
      `Cluster link ${link.name} replaces the empty, auto-created topic ${name} with the topic of its source`,
    )
    return true
  })
  return results.some(([, result]) => result.ok && result.value)
}

/** A first record can arrive between the check and the deletion. Only an auto-created topic has no linked partition. */
export function lateFirstRecords(ports: LinkPorts, link: LinkRecord): LinkProblem[] {
  const image = ports.image()
  return discardedTopicsOf(image, link).flatMap(({ topicId, name, partitions }): LinkProblem[] => {
    const reports = [...(image.trash.get(topicId)?.reports.values() ?? [])]
    const hasRecords = reports.some(({ replicas }) => replicas.some(({ endOffset }) => endOffset > 0))
    const message = `A producer wrote to the auto-created local topic just before the link replaced it. Its records are in the trash. Run \`kavka topic restore ${name} --as NAME\``
    return partitions.size === 0 && hasRecords ? [{ subject: 'topics', name, message }] : []
  })
}
