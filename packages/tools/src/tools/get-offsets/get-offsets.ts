import { listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { clientProperties, connectionOf, useClient } from '../../connection/with-client.ts'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { bootstrapProblem } from '../../options/bootstrap-server.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import { OptionError, parseOptions } from '../../options/parse-options.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { getOffsetsOptions } from './options.ts'
import { filterOf, filterOfRules } from './partition-filter.ts'
import type { PartitionFilter } from './partition-filter.ts'

const TIMES: Readonly<Record<string, number>> = {
  earliest: OffsetTime.EARLIEST,
  latest: OffsetTime.LATEST,
  'max-timestamp': OffsetTime.MAX_TIMESTAMP,
  'earliest-local': OffsetTime.EARLIEST_LOCAL,
  'latest-tiered': OffsetTime.LATEST_TIERED,
  'earliest-pending-upload': OffsetTime.EARLIEST_PENDING_UPLOAD,
}

/** `kafka-get-offsets`: prints one `topic:partition:offset` line per partition. */
export async function getOffsets(args: readonly string[], terminal: Terminal): Promise<number> {
  try {
    // Parse the options once in advance, because this tool reports option errors without printing the help.
    parseOptions(getOffsetsOptions, args)
    const options = readOptions(getOffsetsOptions, args, 'An interactive shell for getting topic-partition offsets.')
    requireOptions(options, 'bootstrap-server')
    const problem = bootstrapProblem(options.value('bootstrap-server'))
    if (problem !== null) options.refuse(problem)
    if (options.has('topic-partitions') && (options.has('topic') || options.has('partitions'))) {
      throw new OptionError('--topic-partitions cannot be used with --topic or --partitions')
    }
    const time = timeOf(options.value('time'))
    const rules = options.value('topic-partitions')
    const filter =
      rules === undefined ? filterOf(options.value('topic'), options.value('partitions')) : filterOfRules(rules)
    const properties = { ...clientProperties(connectionOf(options)), 'client.id': 'GetOffsetShell' }
    await useClient(properties, terminal, async (client) => {
      const partitions = await findPartitions(client, filter, !options.has('exclude-internal-topics'))
      await printOffsets(client, partitions, time, terminal)
    })
    return 0
  } catch (error) {
    if (error instanceof Exit) throw error
    terminal.err(`Error occurred: ${error instanceof OptionError ? error.message : messageOf(error)}\n`)
    return 1
  }
}

function timeOf(text: string): number {
  const time = TIMES[text] ?? (/^[-+]?\d+$/.test(text) ? Number(text) : undefined)
  if (time !== undefined) return time
  throw new OptionError(
    `Malformed time argument ${text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / ` +
      '-6 or earliest-pending-upload, or a specified long format timestamp',
  )
}

async function findPartitions(
  client: KafkaClient,
  filter: PartitionFilter,
  withInternal: boolean,
): Promise<readonly TopicPartition[]> {
  const { topics } = await client.refresh('all')
  const partitions = topics
    .filter(({ name, isInternal }) => name !== null && (withInternal || !isInternal))
    .flatMap(({ name, partitions: found }) =>
      found.map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex })),
    )
    .filter(filter)
  if (partitions.length === 0) throw new OptionError('Could not match any topic-partitions with the specified filters')
  return partitions
}

async function printOffsets(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  time: number,
  terminal: Terminal,
): Promise<void> {
  const queries = partitions.map((one) => ({ ...one, time }))
  const results = await listOffsets(client, queries)
  for (const { item, error } of results.filter(({ error }) => error !== null))
    terminal.err(
      `Skip getting offsets for topic-partition ${topicPartitionName(item)} due to error: ${exceptionText(error)}\n`,
    )
  // Sort as text, so t-10 comes before t-2.
  const sorted = results.toSorted((a, b) => (topicPartitionName(a.item) < topicPartitionName(b.item) ? -1 : 1))
  for (const { item, value } of sorted)
    if (value !== null && value.offset >= 0) terminal.out(`${item.topic}:${item.partition}:${value.offset}\n`)
}
