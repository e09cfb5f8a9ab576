/** Committed offsets are deleted with their group, and expire on Apache Kafka, but the state stays. */
import { changelogTopicOf } from '../../operators/store-serdes.ts'
import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import type { Lookups } from '../base/lookups.ts'
import { inputTopicsOf } from './held-task.ts'

/** Runs before the join, because a stateless task would write its input to a repartition topic again at once. */
export async function checkForLostOffsets(environment: Environment, lookups: Lookups): Promise<void> {
  const { topology, settings, logger } = environment
  const { applicationId, subtopologies } = topology
  const internalTopics = subtopologies.flatMap(({ stores, repartitionSourceTopics }) => [
    ...stores.map(({ name }) => changelogTopicOf(applicationId, name)),
    ...repartitionSourceTopics.map(({ name }) => name),
  ])
  if (internalTopics.length === 0 || (await lookups.hasOffsets())) return
  const used = await lookups.usedTopic(internalTopics)
  if (used === null) return
  // The first transaction of another instance may have committed meanwhile.
  const inputs = subtopologies.flatMap(inputTopicsOf)
  if ((await lookups.committed(await lookups.partitions(inputs))).length > 0) return
  const message =
    `Application ${applicationId} has no committed offsets, but topic ${used} shows that it has processed input. ` +
    'The offsets expired (offsets.retention.minutes), or were deleted with the group or the input topics, so records ' +
    "may be processed twice or skipped. To start again with empty state, delete the application's changelog and " +
    'repartition topics. To keep the state, choose the offsets: ' +
    `kavka group seek ${applicationId} ${inputs.map((topic) => `--topic ${topic}`).join(' ')} --to POSITION`
  // Without transactions, the first records of a new application precede its first offsets.
  if (settings.isExactlyOnce) throw new StreamsError(message)
  logger.warn(message)
}
