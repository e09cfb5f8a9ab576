/**
 * DescribeLogDirs 1–5: returns the replica sizes of this broker by log directory. Null `topics` selects all topics. v4
 * adds disk space (KIP-827) and v5 the cordoned flag. A replica that is moving also appears in its target directory, as
 * a future replica. Kavka's own request field `IncludeDisks` adds the identities of the disks, for placement plans.
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { DescribeLogDirsRequest, DescribeLogDirsResponse, Encodable } from '@kavka/protocol'
import { CLUSTER } from '../../security/authorizer.ts'
import type { ApiHandler } from '../handler.ts'
import { partitionsByTopic } from '../partitions-by-topic.ts'
import type { BrokerServices, LogDirectoryView, LogView } from '../services.ts'

const ERROR_FROM = 3

/** These limits keep each text within the 32,767 bytes of a string, even if it contains long paths. */
const REASON_LENGTH_MAX = 4_096
const LINE_LENGTH_MAX = 1_024
const LINES_MAX = 10

type Directory = Encodable<DescribeLogDirsResponse['results'][number]>
type Partition = NonNullable<NonNullable<Directory['topics']>[number]['partitions']>[number]
type Wanted = (topic: string, partition: number) => boolean

export const describeLogDirsHandler: ApiHandler<DescribeLogDirsRequest, DescribeLogDirsResponse, BrokerServices> = {
  apiKey: ApiKey.DescribeLogDirs,
  versions: [1, 5],
  access: {
    needs: () => [['Describe Cluster', CLUSTER]],
    refused: (errorCode, _, { apiVersion }) => ({ errorCode: apiVersion >= ERROR_FROM ? errorCode : ErrorCode.NONE }),
  },
  handle(request, _, services) {
    const isWanted = wanted(request)
    const directories = services.logDirectories.list()
    const results = directories.map((directory) => describe(directory, isWanted))
    if (!request.includeDisks) return { kind: 'response', body: { results } }
    const { path: metadataLogDir, device: metadataDevice = '' } = services.logDirectories.metadata()
    const identified = directories.map(({ directoryId = '', device = '' }, at) => ({
      ...results[at]!,
      directoryId,
      device,
    }))
    return { kind: 'response', body: { results: identified, metadataLogDir, metadataDevice } }
  },
}

function wanted({ topics }: DescribeLogDirsRequest): Wanted {
  if (topics === null) return () => true
  const asked = partitionsByTopic(topics.map(({ topic, partitions }) => [topic, partitions]))
  return (topic, partition) => asked.get(topic)?.has(partition) ?? false
}

function describe(directory: LogDirectoryView, isWanted: Wanted): Directory {
  const { path, totalBytes, usableBytes, isCordoned } = directory
  if (directory.state === 'offline') return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: path, isCordoned }
  const byTopic = new Map<string, Partition[]>()
  for (const log of directory.replicas) {
    const { topic, partition } = log.topicPartition
    if (isWanted(topic, partition)) byTopic.getOrInsert(topic, []).push(describeLog(log))
  }
  for (const { topicPartition, sizeBytes, offsetLag } of directory.futures) {
    const { topic, partition } = topicPartition
    if (isWanted(topic, partition))
      byTopic
        .getOrInsert(topic, [])
        .push({ partitionIndex: partition, partitionSize: sizeBytes, offsetLag, isFutureKey: true })
  }
  const topics = [...byTopic].map(([name, partitions]) => ({ name, partitions }))
  return { logDir: path, topics, totalBytes, usableBytes, reclaimableBytes: directory.reclaimableBytes, isCordoned }
}

function describeLog({ topicPartition, sizeBytes, offsetLag, uncleanable, blockedDeadLetters }: LogView): Partition {
  const lines = blockedDeadLetters
    .slice(0, LINES_MAX)
    .map((line) => line.slice(0, LINE_LENGTH_MAX).replaceAll('\n', ' '))
  return {
    partitionIndex: topicPartition.partition,
    partitionSize: sizeBytes,
    offsetLag,
    isFutureKey: false,
    uncleanableReason: uncleanable?.slice(0, REASON_LENGTH_MAX),
    blockedDeadLetters: lines.join('\n'),
  }
}
