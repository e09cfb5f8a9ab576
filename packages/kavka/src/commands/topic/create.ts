import { describeConfigs, nullIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { brokerConfigKeys } from '@kavka/kernel'
import { createTopicsChange } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import { Option } from 'commander'
import type { Command } from 'commander'
import { appended, pairsOf, wholeNumber } from '../../session/client-options.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint, tableResult } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'

interface CreateOptions extends ChangeOptions {
  readonly partitions?: number
  readonly replicas?: number
  readonly replicationFactor?: number
  readonly config?: readonly string[]
  readonly ifNotExists?: true
}

export function addCreateTopicCommand(topic: Command): void {
  changeCommand(topic, 'create <topics...>', 'create topics')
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
      runAndPrint(options, (client) => create(client, names, options)),
    )
}

async function create(client: KafkaClient, names: readonly string[], options: CreateOptions): Promise<CommandResult> {
  const { partitions, ifNotExists, replicas: replicationFactor = options.replicationFactor } = options
  const configs = pairsOf(options.config, '--config')
  const topics = names.map((name) => ({ name, partitions, replicationFactor, configs }))
  let replicas = 0
  const input = { topics, ifNotExists, continueOnError: true }
  const result = await runChange(client, options, createTopicsChange, input, (outcomes) => {
    const attempted = outcomes.filter(({ exists }) => !exists)
    throwIfAnyFailed(attempted, 'created')
    replicas = attempted[0]?.replicationFactor ?? 0
    const rows = outcomes.map((one) => ({
      topic: one.name,
      status: one.exists ? 'exists' : 'created',
      partitions: one.exists ? null : one.numPartitions,
      replicas: one.exists ? null : one.replicationFactor,
    }))
    return tableResult(['TOPIC', 'STATUS', 'PARTITIONS', 'REPLICAS'], rows)
  })
  // A single node is usually meant to stay one, so it gets no note.
  const mayGrow = replicationFactor === undefined && replicas > 1 && options.json !== true
  const wanted = mayGrow ? ((await defaultFactor(client).catch(nullIfFailed)) ?? 0) : 0
  const note = `\nNote: The default replication factor is ${wanted}. Kavka adds the missing replicas when more brokers join.\n`
  return wanted > replicas ? { ...result, text: result.text + note } : result
}

/** The caller ignores a failure, because the topics were created anyway. */
async function defaultFactor(client: KafkaClient): Promise<number> {
  const { kavkaDefaultReplicationFactor, defaultReplicationFactor } = brokerConfigKeys
  const limits = { timeoutMs: 2_000, shouldGiveUp: () => true }
  const [broker] = (await client.refresh([], limits)).brokers
  if (broker === undefined) return 0
  const configs = await describeConfigs(client, { type: ConfigResourceType.BROKER, name: `${broker.nodeId}` }, limits)
  const valueOf = (key: { readonly name: string }) => Number(configs.find(({ name }) => name === key.name)?.value ?? 0)
  return valueOf(kavkaDefaultReplicationFactor) || valueOf(defaultReplicationFactor)
}
