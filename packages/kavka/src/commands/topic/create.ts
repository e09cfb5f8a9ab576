import { Option } from 'commander'
import type { Command } from 'commander'
import { ClientError, createTopics, describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { table } from '../../output/table.ts'
import { appended, clientCommand, pairsOf, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import { expandUnits } from '../../units.ts'

interface CreateOptions extends ClientOptions {
  readonly partitions?: number
  readonly replicas?: number
  readonly replicationFactor?: number
  readonly config?: readonly string[]
  readonly ifNotExists?: true
}

export function addCreateTopicCommand(topic: Command): void {
  clientCommand(topic, 'create <topics...>', 'create topics')
    .option(
      '-p, --partitions <count>',
      "number of partitions (default: the brokers' num.partitions)",
      wholeNumber('--partitions', 1),
    )
    .option(
      '-r, --replicas <count>',
      "replication factor (default: the brokers' default.replication.factor)",
      wholeNumber('--replicas', 1),
    )
    // Hidden alias for users of kafka-topics.
    .addOption(
      new Option('--replication-factor <count>')
        .argParser(wholeNumber('--replication-factor', 1))
        .conflicts('replicas')
        .hideHelp(),
    )
    .option('-c, --config <key=value>', 'topic setting, such as retention.ms=7d; may be repeated', appended)
    .option('--if-not-exists', 'skip topics that already exist')
    .action((names: readonly string[], options: CreateOptions) =>
      runAndPrint(options, async (client) => {
        const configs = expandUnits(pairsOf(options.config, '--config'))
        const settings = {
          partitions: options.partitions,
          replicationFactor: options.replicas ?? options.replicationFactor,
          configs,
        }
        const topics = await createTopics(
          client,
          names.map((name) => ({ name, ...settings })),
        )
        const isSkipped = (errorCode: number): boolean =>
          errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && options.ifNotExists === true
        throwIfAnyFailed(
          topics.filter(({ errorCode }) => !isSkipped(errorCode)).map((one) => ({ ...one, about: one.name })),
          'created',
        )
        const rows = topics.map(({ name, errorCode, numPartitions, replicationFactor }) => {
          const exists = isSkipped(errorCode)
          return {
            topic: name,
            status: exists ? 'exists' : 'created',
            partitions: exists ? null : numPartitions,
            replicas: exists ? null : replicationFactor,
          }
        })
        const replicas = rows.find((row) => row.replicas !== null)?.replicas ?? 0
        // A single node is usually meant to stay one, so it gets no note.
        const mayGrow = settings.replicationFactor === undefined && replicas > 1 && options.json !== true
        const wanted = mayGrow ? await defaultFactor(client) : 0
        const note = `\nNote: The default replication factor is ${wanted}. Kavka adds the missing replicas when more brokers join.\n`
        return {
          json: rows,
          text:
            table(
              ['TOPIC', 'STATUS', 'PARTITIONS', 'REPLICAS'],
              rows.map((row) => Object.values(row)),
            ) + (wanted > replicas ? note : ''),
        }
      }),
    )
}

/** Returns 0 if the brokers' settings cannot be read, because the topics were created anyway. */
async function defaultFactor(client: KafkaClient): Promise<number> {
  const { kavkaDefaultReplicationFactor, defaultReplicationFactor } = brokerConfigKeys
  const limits = { timeoutMs: 2_000, shouldGiveUp: () => true }
  try {
    const [broker] = (await client.refresh([], limits)).brokers
    if (broker === undefined) return 0
    const configs = await describeConfigs(client, { type: ConfigResourceType.BROKER, name: `${broker.nodeId}` }, limits)
    const valueOf = (key: { readonly name: string }) =>
      Number(configs.find(({ name }) => name === key.name)?.value ?? 0)
    return valueOf(kavkaDefaultReplicationFactor) || valueOf(defaultReplicationFactor)
  } catch (error) {
    if (error instanceof ClientError) return 0
    throw error
  }
}
