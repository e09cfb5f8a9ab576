import { existsSync } from 'node:fs'
import { readTextFile } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { listedPartitions } from '../../text/listed-partitions.ts'
import { parseJson } from '../../text/parse-json.ts'
import { repeatedIn } from '../../text/repeated.ts'
import { fail } from '../../tool.ts'

/** Reads a file of the form `{"partitions":[{"topic":"a","partition":0}]}`. */
export function readPartitionsFile(path: string): readonly TopicPartition[] {
  if (!existsSync(path)) fail(`Unable to read file ${path}`)
  const text = readTextFile(path)
  const parsed = parseJson(text)
  if (!parsed.ok && text.trim() !== '') fail(`Replica election data is empty or not valid JSON: ${parsed.error}`)
  const data = parsed.ok ? parsed.value : null
  if (data === undefined || data === null) fail('Replica election data is empty')
  const partitions = listedPartitions(data) ?? fail('Replica election data is missing "partitions" field')
  const repeated = repeatedIn(partitions.map(topicPartitionName))
  if (repeated.length > 0) fail(`Replica election data contains duplicate partitions: [${repeated.join(', ')}]`)
  return partitions
}
