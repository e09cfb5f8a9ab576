/** The log directories of the brokers and the sizes of their replicas, from DescribeLogDirs. */
import type { BrokerChannel } from '@kavka/coordinator'
import type { DiskSpace } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'

export interface SurveyedReplica extends TopicPartition {
  readonly bytes: number
  /** The incomplete copy of a move between directories. */
  readonly isFuture: boolean
}

export interface SurveyedDirectory {
  readonly path: string
  readonly id: Uuid
  /** Identifies the file system within the host. */
  readonly device: string | null
  /** An offline directory lists no replicas, whatever it holds. */
  readonly isOnline: boolean
  readonly isCordoned: boolean
  readonly space: DiskSpace | null
  readonly replicas: readonly SurveyedReplica[]
  /** The directory of the broker's metadata log, wherever that is. */
  readonly metadataLog: { readonly path: string; readonly device: string | null }
}

/** Has the directories of the brokers that responded. */
export type Survey = ReadonlyMap<number, readonly SurveyedDirectory[]>

export function nameOf({ topic, partition }: { readonly topic: string; readonly partition: number }): string {
  return `${topic}-${partition}`
}

/** Null `partitions` selects all. */
export async function takeSurvey(
  channel: BrokerChannel,
  brokers: Iterable<number>,
  partitions: readonly TopicPartition[] | null,
): Promise<Survey> {
  const survey = new Map<number, readonly SurveyedDirectory[]>()
  const describe = async (id: number): Promise<void> => {
    const directories = await describeDirectories(channel, id as NodeId, partitions)
    if (directories !== null) survey.set(id, directories)
  }
  await Promise.all([...new Set(brokers)].map(describe))
  return survey
}

/** Returns null if the broker does not respond. */
export async function describeDirectories(
  channel: BrokerChannel,
  broker: NodeId,
  partitions: readonly TopicPartition[] | null,
): Promise<SurveyedDirectory[] | null> {
  const topics = partitions?.map(({ topic, partition }) => ({ topic, partitions: [partition] })) ?? null
  const response = await channel.request(broker, 'DescribeLogDirs', { topics, includeDisks: true })
  if (response?.errorCode !== ErrorCode.NONE) return null
  const { metadataLogDir, metadataDevice } = response
  return response.results.map(({ totalBytes, usableBytes, reclaimableBytes, ...result }) => ({
    path: result.logDir,
    id: result.directoryId as Uuid,
    device: result.device || null,
    isOnline: result.errorCode === ErrorCode.NONE,
    isCordoned: result.isCordoned,
    space: usableBytes < 0 ? null : { totalBytes, freeBytes: usableBytes + reclaimableBytes },
    metadataLog: { path: metadataLogDir, device: metadataDevice || null },
    replicas: result.topics.flatMap(({ name: topic, partitions: logs }) =>
      logs.map((log) => ({
        topic,
        partition: log.partitionIndex,
        bytes: log.partitionSize,
        isFuture: log.isFutureKey,
      })),
    ),
  }))
}

/** The size of each partition's largest replica on these brokers, keyed by `nameOf`. */
export function sizesIn(survey: Survey, brokers: Iterable<number> = survey.keys()): ReadonlyMap<string, number> {
  const sizes = new Map<string, number>()
  for (const id of brokers) {
    for (const replica of (survey.get(id) ?? []).flatMap(({ replicas }) => replicas))
      sizes.set(nameOf(replica), Math.max(replica.bytes, sizes.get(nameOf(replica)) ?? 0))
  }
  return sizes
}
