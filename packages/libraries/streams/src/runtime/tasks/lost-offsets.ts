/** Committed offsets are deleted with their group, and expire on Apache Kafka, but the state and the output stay. */
import { changelogTopicOf } from '../../operators/store-serdes.ts'
import type { CompiledTopology } from '../../topology/topology.ts'
import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import type { Lookups } from '../base/lookups.ts'
import { inputTopicsOf } from './held-task.ts'

/** The end of a transactional ID. Java appends the number of its thread. */
const PROCESS_ID = /-[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?:-\d+)?$/

/** Runs before the join, because a stateless task would write its input to a repartition topic again at once. */
export async function checkForLostOffsets(environment: Environment, lookups: Lookups): Promise<void> {
  const { topology, settings, logger } = environment
  const internalTopics = internalTopicsOf(topology)
  if (internalTopics.length === 0 || (await lookups.hasOffsets())) return
  const used = await lookups.usedTopic(internalTopics)
  if (used === null || (await hasStableOffsets(topology, lookups))) return
  const message = messageOf(
    topology,
    used,
    "To start again with empty state, delete the application's changelog and repartition topics. To keep the state, " +
      'choose the offsets',
  )
  // Without transactions, the first records of a new application precede its first offsets.
  if (settings.isExactlyOnce) throw new StreamsError(message)
  logger.warn(message)
}

/**
 * Covers an application without internal topics. Others can write its output topics too, but each of its transactions
 * commits offsets. Runs before the producer starts, which resets the state of its transactional ID.
 */
export async function checkForRepeatedOutput({ topology, settings }: Environment, lookups: Lookups): Promise<void> {
  if (!settings.isExactlyOnce || internalTopicsOf(topology).length > 0 || (await lookups.hasOffsets())) return
  const isOwn = (id: string): boolean => PROCESS_ID.test(id) && id.replace(PROCESS_ID, '') === topology.applicationId
  if (!(await lookups.committedTransactions()).some(isOwn)) return
  const outputs = await lookups.partitions(topology.subtopologies.flatMap(({ sinkTopics }) => sinkTopics))
  // The application may have no permission to read its output.
  const used = outputs[(await lookups.ends(outputs)).findIndex((end) => end > 0)]
  if (used === undefined || (await hasStableOffsets(topology, lookups))) return
  const advice = 'To process all input again, use a new applicationId. Otherwise, choose the offsets'
  throw new StreamsError(messageOf(topology, used.topic, advice))
}

function internalTopicsOf({ applicationId, subtopologies }: CompiledTopology): string[] {
  return subtopologies.flatMap(({ stores, repartitionSourceTopics }) => [
    ...stores.map(({ name }) => changelogTopicOf(applicationId, name)),
    ...repartitionSourceTopics.map(({ name }) => name),
  ])
}

/** The first transaction of another instance may have committed since the first lookup. */
async function hasStableOffsets({ subtopologies }: CompiledTopology, lookups: Lookups): Promise<boolean> {
  return (await lookups.committed(await lookups.partitions(subtopologies.flatMap(inputTopicsOf)))).length > 0
}

function messageOf({ applicationId, subtopologies }: CompiledTopology, usedTopic: string, advice: string): string {
  const topics = subtopologies.flatMap(inputTopicsOf).map((topic) => `--topic ${topic}`)
  return (
    `Application ${applicationId} has no committed offsets, but topic ${usedTopic} shows that it has processed input. ` +
    'The offsets expired (offsets.retention.minutes), or were deleted with the group or the input topics, so records ' +
    `may be processed twice or skipped. ${advice}: kavka group seek ${applicationId} ${topics.join(' ')} --to POSITION`
  )
}
