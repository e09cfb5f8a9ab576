import { BrokerError, describeLogDirs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { connectionOf, withClient } from '../../connection/with-client.ts'
import { exceptionClass } from '../../errors/java-exception.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { logDirsOptions } from './options.ts'

/** `kafka-log-dirs`: prints the brokers' log directory usage as JSON on the third line of output. */
export async function logDirs(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    logDirsOptions,
    args,
    'This tool helps to query log directory usage on the specified brokers.',
    'alone',
  )
  requireOptions(options, 'bootstrap-server', 'describe')
  return withClient(connectionOf(options), terminal, async (client) => {
    const topics = splitList(options.value('topic-list'))
    const known = (await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number).toSorted((a, b) => a - b)
    const wanted = splitList(options.value('broker-list')).map((id) =>
      /^[-+]?\d+$/.test(id) ? Number(id) : fail(`For input string: "${id}"`),
    )
    const unknown = wanted.filter((id) => !known.includes(id))
    if (unknown.length > 0)
      fail(
        `ERROR: The given brokers do not exist from --broker-list: ${unknown.join(',')}. Current existent brokers: ${known.join(',')}`,
      )
    const asked = wanted.length === 0 ? known : known.filter((id) => wanted.includes(id))
    terminal.out('Querying brokers for log directories information\n')
    const brokers = await Promise.all(
      asked.map(async (broker) => ({ broker, logDirs: await directoriesOf(client, broker, topics) })),
    )
    terminal.out(
      `Received log directory information from brokers ${asked.join(',')}\n${JSON.stringify({ brokers, version: 1 })}\n`,
    )
    return 0
  })
}

/**
 * The key order matches Kafka's tool. `uncleanable` is a Kavka extension, present only for logs that cannot be
 * compacted.
 */
async function directoriesOf(client: KafkaClient, broker: number, wanted: readonly string[]) {
  return (await describeLogDirs(client, broker, null)).map(({ logDir, errorCode, replicas }) => {
    const found = replicas
      .filter(({ topic }) => wanted.length === 0 || wanted.includes(topic))
      .map((one) => ({ ...one, uncleanable: one.uncleanableReason || null }))
    return {
      partitions: inHashOrder(found, topicPartitionHash).map(
        ({ topic, partition, partitionSize, offsetLag, isFutureKey, uncleanable }) => ({
          partition: `${topic}-${partition}`,
          size: partitionSize,
          offsetLag,
          isFuture: isFutureKey,
          ...(uncleanable === null ? {} : { uncleanable }),
        }),
      ),
      error: errorCode === 0 ? null : exceptionClass(new BrokerError(errorCode)),
      logDir,
    }
  })
}

function splitList(text: string): string[] {
  return text.split(',').filter((part) => part !== '')
}
