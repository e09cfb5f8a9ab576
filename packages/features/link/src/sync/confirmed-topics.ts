/** A survey can describe a recreated or restored topic. A later fetch of each partition would have stopped its copy. */
import type { LinkRecord } from '@kavka/protocol'
import { partitionsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'
import { awaitProgress, CONFIRMATION_MS } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'

/** Waits briefly, and returns the linked topics whose partitions have all been fetched since the call. */
export async function confirmedTopics(
  ports: LinkPorts,
  { linkId, state }: LinkRecord,
  topics: readonly SurveyedTopic[],
): Promise<SurveyedTopic[]> {
  if (topics.length === 0 || state !== 'active') return []
  const readMs = ports.scheduler.monotonicMs()
  const confirmed = (progress: ClusterProgress) =>
    topics.filter(({ linked }) => partitionsOf(linked!).every((one) => progress.isConfirmedSince(one, readMs)))
  const wait = { linkId, timeoutMs: CONFIRMATION_MS }
  return confirmed(await awaitProgress(ports, wait, (now) => confirmed(now).length === topics.length))
}
