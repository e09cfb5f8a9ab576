import { BrokerError, DeadlineError, electLeaders } from '@kavka/client'
import type { ElectionType, KafkaClient } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { withClient } from '../../connection/with-client.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { forbidWith, readOptions, warnOfDeprecatedName } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { leaderElectionOptions } from './options.ts'
import { readPartitionsFile } from './partitions-file.ts'

type Options = ParsedOptions<typeof leaderElectionOptions>

const TIMEOUT_MS = 30_000

/** `kafka-leader-election`: triggers a preferred or unclean leader election. */
export async function leaderElection(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    leaderElectionOptions,
    args,
    'This tool attempts to elect a new leader for a set of topic partitions. The type of elections supported are preferred replicas and unclean replicas.',
    'alone',
  )
  checkOptions(options)
  const type = options.value('election-type')!.toUpperCase() as ElectionType
  const file = options.value('path-to-json-file')
  const partitions =
    file !== undefined
      ? readPartitionsFile(file)
      : options.has('topic')
        ? [{ topic: options.value('topic')!, partition: options.value('partition')! }]
        : null
  if (options.has('admin.config')) warnOfDeprecatedName(terminal, 'admin.config', 'command-config')
  const connection = {
    bootstrapServers: options.value('bootstrap-server'),
    commandConfig: options.value('admin.config') ?? options.value('command-config'),
  }
  return withClient(connection, terminal, (client) => runElection(client, type, partitions, terminal))
}

function checkOptions(options: Options): void {
  const missing = (['bootstrap-server', 'election-type'] as const).filter((name) => !options.has(name))
  if (missing.length > 0) fail(`Missing required option(s): ${missing.join(', ')}`)
  forbidWith(options, 'admin.config', 'command-config')
  const which = ['topic', 'all-topic-partitions', 'path-to-json-file'] as const
  if (which.filter((name) => options.has(name)).length !== 1)
    fail(`One and only one of the following options is required: ${which.join(', ')}`)
  if (options.has('topic') && !options.has('partition')) fail('Missing required option(s): partition')
  if (!options.has('topic') && options.has('partition')) fail('Option partition is only allowed if topic is used')
}

async function runElection(
  client: KafkaClient,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
  terminal: Terminal,
): Promise<number> {
  const results = (await ask(client, type, partitions, terminal)).map((one) => ({
    ...one,
    name: topicPartitionName(one),
  }))
  const namesOf = (code: number) =>
    inRequestOrder(
      results.filter(({ errorCode }) => errorCode === code).map(({ name }) => name),
      partitions,
    )
  const [elected, unneeded] = [namesOf(ErrorCode.NONE), namesOf(ErrorCode.ELECTION_NOT_NEEDED)]
  if (elected.length > 0)
    terminal.out(`Successfully completed leader election (${type}) for partitions ${elected.join(', ')}\n`)
  if (unneeded.length > 0) terminal.out(`Valid replica already elected for partitions ${unneeded.join(', ')}\n`)
  const failed = results.filter(
    ({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.ELECTION_NOT_NEEDED,
  )
  for (const { name, errorCode, errorMessage } of failed) {
    terminal.out(
      `Error completing leader election (${type}) for partition: ${name}: ${exceptionText(new BrokerError(errorCode, errorMessage))}\n`,
    )
  }
  return failed.length === 0 ? 0 : fail(`${failed.length} replica(s) could not be elected`)
}

function inRequestOrder(names: readonly string[], partitions: readonly TopicPartition[] | null): string[] {
  const places = new Map(partitions?.map((one, index) => [topicPartitionName(one), index]))
  return names.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0))
}

async function ask(
  client: KafkaClient,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
  terminal: Terminal,
) {
  try {
    return await electLeaders(client, type, partitions, { timeoutMs: TIMEOUT_MS })
  } catch (error) {
    const message =
      error instanceof DeadlineError
        ? 'Timeout waiting for election results'
        : error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
          ? 'Not authorized to perform leader election'
          : undefined
    if (message === undefined) throw error
    terminal.out(`${message}\n`)
    return fail(message)
  }
}
