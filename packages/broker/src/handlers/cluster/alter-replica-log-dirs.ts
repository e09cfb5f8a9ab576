/**
 * AlterReplicaLogDirs 1–2 (KIP-113): starts moving replicas between the log directories of this broker. Naming the
 * replica's current directory cancels a move. A replica that has not been created yet returns REPLICA_NOT_AVAILABLE,
 * which `kafka-reassign-partitions` retries, or UNKNOWN_TOPIC_OR_PARTITION if its partition does not exist either. In
 * both cases, it is later created in the named directory. The response has no message field, so the reason for a
 * KAFKA_STORAGE_ERROR is logged.
 */
import { TimeSlicer } from '@kavka/kernel'
import { withoutTrailingSlash } from '@kavka/kernel'
import { ApiKey, ErrorCode, isTopicName, topicPartitionName } from '@kavka/protocol'
import type {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
  Encodable,
  TopicPartition,
} from '@kavka/protocol'
import { auditedRequest, CLUSTER } from '../../security/authorizer.ts'
import type { ApiHandler } from '../handler.ts'
import type { BrokerServices, LogDirectoryView } from '../services.ts'

/** Each start syncs a file, and the same threads sync records. */
const STARTS_AT_ONCE = 4

interface Move {
  readonly replica: TopicPartition
  readonly path: string
}

export const alterReplicaLogDirsHandler: ApiHandler<
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
  BrokerServices
> = {
  apiKey: ApiKey.AlterReplicaLogDirs,
  versions: [1, 2],
  access: {
    needs: () => [['Alter Cluster', CLUSTER]],
    refused: (errorCode, request) => responseOf(movesOf(request), () => errorCode),
  },
  async handle(request, context, services) {
    const moves = movesOf(request)
    const directories = new Map(services.logDirectories.list().map((directory) => [directory.path, directory]))
    const holders = new Map(
      [...directories.values()].flatMap((directory) =>
        directory.replicas.map(({ topicPartition }) => [topicPartitionName(topicPartition), directory] as const),
      ),
    )
    const codes: number[] = []
    const slicer = new TimeSlicer(services.scheduler)
    for (let at = 0; at < moves.length; at += STARTS_AT_ONCE) {
      const starts = moves
        .slice(at, at + STARTS_AT_ONCE)
        .map((move) => start(move, directories.get(move.path), holders.get(topicPartitionName(move.replica)), services))
      codes.push(...(await Promise.all(starts)))
      await slicer.yieldIfExpired()
    }
    const changes = moves
      .filter((_, index) => codes[index] === ErrorCode.NONE)
      .map(
        ({ replica, path }) =>
          `log directory of ${topicPartitionName(replica)} on broker ${services.nodeId} set to ${path}`,
      )
    if (changes.length > 0) services.audit.changed(auditedRequest(context), changes)
    return { kind: 'response', body: responseOf(moves, (index) => codes[index]!) }
  },
}

/** As in Kafka, the last entry for a partition counts. */
function movesOf({ dirs }: AlterReplicaLogDirsRequest): readonly Move[] {
  const moves = new Map<string, Move>()
  for (const { path, topics } of dirs) {
    for (const { name: topic, partitions } of topics) {
      for (const partition of partitions)
        moves.set(`${partition} ${topic}`, { replica: { topic, partition }, path: withoutTrailingSlash(path) })
    }
  }
  return [...moves.values()]
}

function responseOf(
  moves: readonly Move[],
  errorOf: (index: number) => number,
): Encodable<AlterReplicaLogDirsResponse> {
  const byTopic = new Map<string, { partitionIndex: number; errorCode: number }[]>()
  for (const [index, { replica }] of moves.entries()) {
    byTopic.getOrInsert(replica.topic, []).push({ partitionIndex: replica.partition, errorCode: errorOf(index) })
  }
  const results = Array.from(byTopic, ([topicName, partitions]) => ({ topicName, partitions }))
  return { results }
}

async function start(
  { replica, path }: Move,
  target: LogDirectoryView | undefined,
  holder: LogDirectoryView | undefined,
  services: BrokerServices,
): Promise<number> {
  if (target === undefined) return ErrorCode.LOG_DIR_NOT_FOUND
  if (target.state === 'offline' || holder?.state === 'offline') return ErrorCode.KAFKA_STORAGE_ERROR
  const isKnown = services.image().topics.byName.get(replica.topic)?.partitions[replica.partition] !== undefined
  // A log that the metadata does not know belongs to a deleted topic.
  if (!isKnown && (holder !== undefined || !isTopicName(replica.topic))) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (target.isCordoned && target !== holder) return ErrorCode.INVALID_REPLICA_ASSIGNMENT
  const started = await services.logDirectories.move(replica, path)
  if (started.ok && started.value === 'accepted') return ErrorCode.NONE
  if (started.ok) return isKnown ? ErrorCode.REPLICA_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const partition = topicPartitionName(replica)
  services.logger.warn(
    { event: 'replica-move-failed', partition, to: path },
    `Rejected the move of partition ${partition} to ${path} (KAFKA_STORAGE_ERROR): ${started.error}`,
  )
  return ErrorCode.KAFKA_STORAGE_ERROR
}
