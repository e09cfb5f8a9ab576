import { existsSync } from 'node:fs'
import { readTextFile } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import { UserInputError } from '../../errors/user-input-error.ts'
import { isId, listedPartitions } from '../../text/listed-partitions.ts'
import type { ListedPartition } from '../../text/listed-partitions.ts'
import { parseJson } from '../../text/parse-json.ts'
import { repeatedIn } from '../../text/repeated.ts'
import type { PartitionReplicas } from './partition.ts'

/** The target log directory of a replica, if the file specifies one. */
export interface ReplicaDirectory {
  readonly topic: string
  readonly partition: number
  readonly broker: number
  readonly directory: string
}

export interface Assignment {
  readonly partitions: readonly PartitionReplicas[]
  readonly directories: readonly ReplicaDirectory[]
}

const ANY_DIRECTORY = 'any'

/** Reads the `--reassignment-json-file`. */
export function readAssignment(path: string): Assignment {
  const data = readVersioned(path, `${path} is no valid JSON`)
  const partitions = (listedPartitions(data) ?? []).map(assignedPartition)
  return {
    partitions: partitions.map(({ topic, partition, replicas }) => ({ topic, partition, replicas })),
    directories: partitions.flatMap(({ topic, partition, replicas, directories }) =>
      replicas.flatMap((broker, index) => {
        const directory = directories[index] ?? ANY_DIRECTORY
        return directory === ANY_DIRECTORY ? [] : [{ topic, partition, broker, directory }]
      }),
    ),
  }
}

function assignedPartition(entry: ListedPartition): PartitionReplicas & { readonly directories: readonly string[] } {
  const { topic, partition, replicas, log_dirs: directories } = entry
  if (!Array.isArray(replicas) || !replicas.every(isId))
    throw new UserInputError(`A partition needs its replicas, a list of broker ids: ${JSON.stringify(entry)}`)
  if (directories === undefined || directories === null) return { topic, partition, replicas, directories: [] }
  if (!Array.isArray(directories) || !directories.every((one) => typeof one === 'string'))
    throw new UserInputError(`log_dirs is a list of paths: ${JSON.stringify(entry)}`)
  if (directories.length !== replicas.length) {
    throw new Error(
      `Size of replicas list [${replicas.join(', ')}] is different from size of log dirs list [${directories.join(', ')}] for partition ${topic}-${partition}`,
    )
  }
  return { topic, partition, replicas, directories }
}

/** Like `readAssignment`, but rejects empty lists and duplicates. */
export function readProposedAssignment(path: string): Assignment {
  const assignment = readAssignment(path)
  const { partitions } = assignment
  if (partitions.length === 0) throw new Error('Partition reassignment list cannot be empty')
  if (partitions.some(({ replicas }) => replicas.length === 0))
    throw new Error('Partition replica list cannot be empty')
  const repeated = repeatedIn(partitions.map(topicPartitionName))
  if (repeated.length > 0)
    throw new Error(`Partition reassignment contains duplicate topic partitions: ${repeated.join(',')}`)
  const unclear = partitions
    .map((one) => ({ name: topicPartitionName(one), twice: repeatedIn(one.replicas) }))
    .filter(({ twice }) => twice.length > 0)
  if (unclear.length > 0) {
    const details = unclear
      .map(({ name, twice }) => `${name} contains multiple entries for ${twice.join(',')}`)
      .join('. ')
    throw new Error(`Partition replica lists may not contain duplicate entries: ${details}`)
  }
  return assignment
}

/** Reads the `--topics-to-move-json-file`. */
export function readTopicsToMove(path: string): string[] {
  const { topics: listed = [] } = readVersioned(path, 'The input string is not a valid JSON') as {
    readonly topics?: unknown
  }
  if (!Array.isArray(listed)) throw new UserInputError('"topics" must be a list')
  const topics = listed.map((entry: { readonly topic?: unknown } | null) => {
    if (typeof entry?.topic !== 'string')
      throw new UserInputError(`A topic is written as {"topic": "orders"}, not as ${JSON.stringify(entry)}`)
    return entry.topic
  })
  const repeated = repeatedIn(topics)
  if (repeated.length > 0)
    throw new Error(`List of topics to reassign contains duplicate entries: [${repeated.join(', ')}]`)
  return topics
}

/** `complaint` is the error message for invalid JSON or a non-object value. */
function readVersioned(path: string, complaint: string): object {
  const parsed = parseJson(readText(path))
  if (!parsed.ok) throw new Error(`${complaint}: ${parsed.error}`)
  const data = parsed.value
  if (typeof data !== 'object' || data === null) throw new Error(complaint)
  const { version = 1 } = data as { readonly version?: unknown }
  if (version !== 1) throw new Error(`Not supported version field value ${String(version)}`)
  return data
}

function readText(path: string): string {
  if (!existsSync(path)) throw new Error(`Unable to read file ${path}`)
  return readTextFile(path)
}
