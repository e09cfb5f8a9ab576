import type { KafkaClient } from '@kavka/client'
import { planChange, seekGroupChange } from '@kavka/operations'
import type { OffsetMove } from '@kavka/operations'
import type { Command } from 'commander'
import { planText } from '../../output/plan-text.ts'
import { appended, appendedPartition } from '../../session/client-options.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint, tableResult } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { failureOfGroup, warnOfEffects } from './group-messages.ts'

interface SeekOptions extends ChangeOptions {
  readonly to: string
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
  readonly rewindOnly?: true
  readonly allowSkip?: true
  readonly allowPastEnd?: true
  readonly force?: true
}

export function addSeekGroupCommand(group: Command): void {
  changeCommand(group, 'seek <group>', 'reset the offsets of an empty consumer group or share group')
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
    .option('--rewind-only', 'keep the offsets that would move forward')
    .option('--allow-skip', 'let a time or -N skip unread records')
    .option('--allow-past-end', 'use the end of a partition that is shorter than the offset')
    .option('--force', 'rewind a streams application although its state already includes the records')
    .action((name: string, options: SeekOptions) =>
      runAndPrint(options, (client) => seek(client, name, options).catch(failureOfGroup(name))),
    )
}

async function seek(client: KafkaClient, group: string, options: SeekOptions): Promise<CommandResult> {
  const { to, topic: topics, partition: partitions, rewindOnly, allowSkip, allowPastEnd, force } = options
  const input = { group, to, topics, partitions, rewindOnly, allowSkip, allowPastEnd, force }
  if (options.dryRun !== true) {
    return runChange(client, options, seekGroupChange, input, (moves, plan) => {
      warnOfEffects(plan, options)
      return tableOf(moves)
    })
  }
  // The output is the table of a real run, and a preview usually precedes stopping the consumers.
  const plan = await planChange(client, seekGroupChange, input)
  const isFailure = plan.refusals.some(({ code, allowedBy }) => code !== 'NON_EMPTY_GROUP' && allowedBy !== 'force')
  if (isFailure && options.embedding === undefined) process.exitCode = 1
  process.stderr.write(`${planText(plan)}Dry run: no offsets were changed.\n`)
  return tableOf(plan.steps.moves)
}

function tableOf(moves: readonly OffsetMove[]): CommandResult {
  const rows = moves.map(({ topic, partition, before, after }) => ({ topic, partition, before, after }))
  return tableResult(['TOPIC', 'PARTITION', 'BEFORE', 'AFTER'], rows)
}
