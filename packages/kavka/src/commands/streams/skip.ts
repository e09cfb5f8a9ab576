import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { skipRecordChange } from '@kavka/operations'
import type { TopicPartition } from '@kavka/protocol'
import { wholeNumber } from '../../session/client-options.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { failureOfGroup } from '../group/group-messages.ts'

interface SkipOptions extends ChangeOptions, TopicPartition {
  readonly offset: number
}

export function addSkipCommand(streams: Command): void {
  changeCommand(streams, 'skip <application>', 'skip the one record at which an application has stopped')
    .requiredOption('-t, --topic <name>', "the record's topic, as the application's error names it")
    .requiredOption('-p, --partition <number>', "the record's partition", wholeNumber('--partition', 0))
    .requiredOption('-o, --offset <number>', "the record's offset", wholeNumber('--offset', 0))
    .action((id: string, options: SkipOptions) =>
      runAndPrint(options, (client) => skip(client, id, options).catch(failureOfGroup(id))),
    )
}

async function skip(client: KafkaClient, application: string, options: SkipOptions): Promise<CommandResult> {
  const { topic, partition, offset } = options
  const record = { topic, partition, offset }
  const result = await runChange(client, options, skipRecordChange, { application, ...record }, () => ({
    json: { ...record, skipped: true },
    text: `Skipped offset ${offset} of ${topic}-${partition}. Start the application again.\n`,
  }))
  return options.dryRun === true
    ? { ...result, json: { ...(result.json as object), ...record, skipped: false } }
    : result
}
