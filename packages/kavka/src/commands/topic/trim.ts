import type { Command } from 'commander'
import { BrokerError, ClientError, deleteRecords, describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { describeLinks } from '@kavka/operations'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { table } from '../../output/table.ts'
import { appendedPartition, clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { asUsageError } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import { offsetsOf, parsePosition } from '../positions.ts'
import { chosenPartitions, existingTopics, unchangedTopics } from './existing-topics.ts'

interface TrimOptions extends ClientOptions, ConfirmOptions {
  readonly before: string
  readonly partition?: readonly number[]
}

export function addTrimTopicCommand(topic: Command): void {
  clientCommand(topic, 'trim <topic>', 'delete the oldest records of a topic')
    .requiredOption('--before <position>', 'first record to keep: an offset, @TIME, or `end` to delete all')
    .option('-p, --partition <number>', 'trim only this partition; may be repeated', appendedPartition)
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((name: string, options: TrimOptions) =>
      runAndPrint(options, async (client) => {
        const views = await existingTopics(client, [name])
        const partitions = chosenPartitions(views, options.partition)
        const position = parsePosition(options.before, client.scheduler.wallMs())
        const offsets = await offsetsOf(client, partitions, position)
        await confirm(`Delete the records of ${name} before ${options.before}?`, options)
        await unchangedTopics(client, views)
        const results = await deleteRecords(
          client,
          partitions.map((one, index) => ({ ...one, beforeOffset: offsets[index]! })),
        )
        if (results.some(({ error }) => error instanceof BrokerError && error.code === ErrorCode.POLICY_VIOLATION)) {
          await refuseLinkedTopic(client, name)
          await refuseCompactedTopic(client, name)
        }
        const rows = results.map(({ item, value, error }) => {
          if (error !== null) throw asUsageError(error, `${name}, partition ${item.partition}`)
          return { partition: item.partition, start: value }
        })
        return {
          json: rows,
          text: table(
            ['PARTITION', 'START'],
            rows.map((row) => Object.values(row)),
          ),
        }
      }),
    )
}

/** DeleteRecords has no error message that could name the link. */
async function refuseLinkedTopic(client: KafkaClient, topic: string): Promise<void> {
  // Apache Kafka has no links, and the principal may not describe them.
  const links = await describeLinks(client).catch(() => [])
  const link = links.find(({ topics }) => topics.some(({ name, state }) => name === topic && state === 'linked'))
  if (link !== undefined)
    throw new ClientError(
      `Topic ${topic} is read-only, because cluster link ${link.name} copies it. Delete the records in the source`,
    )
}

async function refuseCompactedTopic(client: KafkaClient, topic: string): Promise<void> {
  const configs = await describeConfigs(client, { type: ConfigResourceType.TOPIC, name: topic }).catch(() => [])
  if (configs.some(({ name, value }) => name === 'cleanup.policy' && value === 'compact'))
    throw new ClientError(
      `Topic ${topic} has cleanup.policy=compact, which keeps the latest record of each key. To delete these records too, first set cleanup.policy=compact,delete`,
    )
}
