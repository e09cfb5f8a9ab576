import { deleteRecordsChange } from '@kavka/operations'
import type { Command } from 'commander'
import { appendedPartition } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { tableResult } from '../../session/session.ts'

interface TrimOptions extends ChangeOptions {
  readonly before: string
  readonly partition?: readonly number[]
}

export function addTrimTopicCommand(parent: Command): void {
  changeCommand(parent, 'trim <topic>', 'delete the oldest records of a topic')
    .requiredOption('--before <position>', 'first record to keep: an offset, @TIME, or `end` to delete all')
    .option('-p, --partition <number>', 'trim only this partition; may be repeated', appendedPartition)
    .action((topic: string, options: TrimOptions) => {
      const input = { topic, before: options.before, partitions: options.partition }
      return changeAndPrint(options, deleteRecordsChange, input, (starts) => {
        const rows = starts.map(({ partition, offset }) => ({ partition, start: offset }))
        return tableResult(['PARTITION', 'START'], rows)
      })
    })
}
