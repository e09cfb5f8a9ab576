import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { table } from '../../output/table.ts'
import { appended, appendedPartition, clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { offsetsOf, parsePosition } from '../positions.ts'
import { findApplication } from '../streams/application.ts'
import { existingTopics } from '../topic/existing-topics.ts'
import { groupOffsets } from './group-offsets.ts'
import type { GroupOffsets } from './group-offsets.ts'

interface SeekOptions extends ClientOptions, ConfirmOptions {
  readonly to: string
  readonly force?: true
  readonly dryRun?: true
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
}

export function addSeekGroupCommand(group: Command): void {
  clientCommand(group, 'seek <group>', 'reset the offsets of an empty consumer group or share group')
    .requiredOption(
      '--to <position>',
      'start, end, an offset, -10 (ten before the end) or a time (@2026-12-31T12:00, @-2h)',
    )
    .option(
      '-t, --topic <name>',
      'reset only this topic, even if it has no committed offsets; may be repeated',
      appended,
    )
    .option('-p, --partition <number>', 'reset only this partition of each topic; may be repeated', appendedPartition)
    .option('--dry-run', 'show the new offsets without changing them')
    .option('--force', 'rewind a streams application although its state already includes the records')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((name: string, options: SeekOptions) =>
      runAndPrint(options, async (client) => {
        const stored = await groupOffsets(client, name)
        const partitions = selected(await partitionsToMove(client, name, stored, options.topic), options.partition)
        const offsets = await offsetsOf(client, partitions, parsePosition(options.to, client.scheduler.wallMs()))
        const before = new Map((await stored.read(partitions)).map((one) => [topicPartitionName(one), one]))
        const rows = partitions.map((one, index) => ({
          ...one,
          before: before.get(topicPartitionName(one))?.offset ?? null,
          after: offsets[index]!,
        }))
        const application = await findApplication(client, name)
        const rewinds = rows.some((row) => row.after < (row.before ?? 0))
        if (application?.changelogTopics.length) warnOfState(name, rewinds, options)
        // A streams task keeps its times in the metadata. After a rewind, they would make every record late.
        const metadataOf = (one: TopicPartition) =>
          application === null || rewinds ? {} : { metadata: before.get(topicPartitionName(one))?.metadata ?? '' }
        if (options.dryRun === true) {
          process.stderr.write('Dry run: no offsets were changed.\n')
        } else {
          await confirm(`Reset the offsets of ${name} to ${options.to} in ${rows.length} partitions?`, options)
          await stored.write(
            rows.map(({ topic, partition, after }) => ({
              topic,
              partition,
              offset: after,
              ...metadataOf({ topic, partition }),
            })),
          )
        }
        return {
          json: rows,
          text: table(
            ['TOPIC', 'PARTITION', 'BEFORE', 'AFTER'],
            rows.map((row) => Object.values(row)),
          ),
        }
      }),
    )
}

function warnOfState(group: string, rewinds: boolean, { force, dryRun }: SeekOptions): void {
  const consequence = rewinds
    ? `a rewind counts records twice. To recompute its results, run "kavka streams reset ${group}"`
    : `its results will lack the skipped records. To skip one bad record, use "kavka streams skip ${group}"`
  const message = `${group} is a streams application with state, so ${consequence}`
  if (rewinds && force !== true && dryRun !== true)
    throw new UsageError(`kavka: ${message}. To rewind anyway, add --force`)
  process.stderr.write(`Warning: ${message}.\n`)
}

function selected(partitions: readonly TopicPartition[], numbers: readonly number[] = []): readonly TopicPartition[] {
  const absent = numbers.find((number) => !partitions.some(({ partition }) => partition === number))
  if (absent !== undefined)
    throw new UsageError(`kavka: found no partition ${absent} to reset: specify a topic that has it with --topic`)
  return numbers.length === 0 ? partitions : partitions.filter(({ partition }) => numbers.includes(partition))
}

/** Returns the partitions of the named topics or, if there are none, all partitions with a committed offset. */
async function partitionsToMove(
  client: KafkaClient,
  group: string,
  stored: GroupOffsets,
  topics: readonly string[] = [],
): Promise<readonly TopicPartition[]> {
  if (topics.length > 0) {
    const views = await existingTopics(client, topics)
    return views.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
  }
  const committed = await stored.read(null)
  if (committed.length === 0)
    throw new UsageError(`kavka: ${group} has no committed offsets: specify the topics with --topic`)
  return committed.map(({ topic, partition }) => ({ topic, partition }))
}
