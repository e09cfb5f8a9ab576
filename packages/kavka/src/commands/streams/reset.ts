import type { Command } from 'commander'
import { commitOffsets, deleteGroup, deleteTopics, fetchCommitted, throwFirstError } from '@kavka/client'
import type { KafkaClient, OffsetToCommit } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { table } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { asUsageError } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { offsetsOf, parsePosition } from '../positions.ts'
import { chosenPartitions, existingTopics } from '../topic/existing-topics.ts'
import { stoppedApplication } from './application.ts'
import type { StreamsApplication } from './application.ts'

interface ResetOptions extends ClientOptions, ConfirmOptions {
  readonly to: string
  readonly dryRun?: true
}

export function addResetCommand(streams: Command): void {
  clientCommand(
    streams,
    'reset <application>',
    'delete the state of a stopped application, and reset its input offsets',
  )
    .option('--to <position>', 'start, end or a time (@2026-12-31T12:00, @-2h)', 'start')
    .option('--dry-run', 'show the topics and offsets without changing them')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((id: string, options: ResetOptions) => runAndPrint(options, (client) => reset(client, id, options)))
}

async function reset(client: KafkaClient, id: string, options: ResetOptions): Promise<CommandResult> {
  const position = parsePosition(options.to, client.scheduler.wallMs())
  const application = await stoppedApplication(client, id)
  const internalTopics = internalTopicsOf(id, application)
  const partitions = chosenPartitions(await existingTopics(client, application.inputTopics))
  const targets = await offsetsOf(client, partitions, position)
  const offsets = partitions.map((one, index) => ({ ...one, offset: targets[index]! }))
  const shortened = new Set(offsets.filter(({ offset }) => offset > 0).map(({ topic }) => topic))
  if (shortened.size > 0) {
    const topics = [...shortened].join(', ')
    process.stderr.write(
      `Warning: reading of ${topics} starts after offset 0, so the new results lack earlier records.\n`,
    )
  }
  if (options.to !== 'end') {
    process.stderr.write(
      'Note: if kavka streams redrive has sent records to the input, the application processes both the original ' +
        'and the redriven record.\n',
    )
  }
  if (options.dryRun === true) process.stderr.write('Dry run: nothing was changed.\n')
  else {
    await confirm(
      `Delete the state of ${id} (${internalTopics.length} topics) and reset its input to ${options.to}?`,
      options,
    )
    await apply(client, id, internalTopics, offsets)
  }
  const rows = [
    ...internalTopics.map((topic) => [topic, 'all', 'delete']),
    ...offsets.map(({ topic, partition, offset }) => [topic, String(partition), `read from offset ${offset}`]),
  ]
  return { json: { internalTopics, offsets }, text: table(['TOPIC', 'PARTITION', 'ACTION'], rows) }
}

/** Java can use an input topic as the changelog of its table. A member can also declare any other topic as internal. */
function internalTopicsOf(
  id: string,
  { inputTopics, repartitionTopics, changelogTopics }: StreamsApplication,
): string[] {
  const isOwn = (topic: string): boolean =>
    topic.startsWith(`${id}-`) && /-(?:changelog|repartition|topic)$/.test(topic)
  const topics = [...new Set([...repartitionTopics, ...changelogTopics])].filter(
    (topic) => !inputTopics.includes(topic),
  )
  const foreign = topics.find((topic) => !isOwn(topic))
  if (foreign === undefined) return topics
  throw new UsageError(`kavka: topic ${foreign} is not named like an internal topic of ${id}; nothing was changed`)
}

/** The group is deleted after the topics, because an interrupted reset needs its topology to run again. */
async function apply(
  client: KafkaClient,
  id: string,
  topics: readonly string[],
  offsets: readonly OffsetToCommit[],
): Promise<void> {
  // This waits for the open transaction of a crashed instance.
  await fetchCommitted(client, id, null)
  await stoppedApplication(client, id)
  try {
    const results = topics.length === 0 ? [] : await deleteTopics(client, topics)
    throwFirstError(results.filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
    await deleteGroup(client, id)
  } catch (error) {
    process.stderr.write('The reset is incomplete. Run it again before you start the application.\n')
    throw asUsageError(error, id)
  }
  await commitOffsets(client, id, offsets).catch((error: unknown) => {
    process.stderr.write('The state is deleted, but the input offsets are not set. Set them with kavka group seek.\n')
    throw asUsageError(error, id)
  })
}
