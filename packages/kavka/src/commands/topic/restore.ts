import { restoreTopicChange } from '@kavka/operations'
import type { Command } from 'commander'
import { objectTable } from '../../output/table.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { UsageError } from '../../usage-error.ts'

interface RestoreOptions extends ChangeOptions {
  readonly as?: string
  readonly id?: string
  readonly allowDataLoss?: true
}

export function addRestoreTopicCommand(parent: Command): void {
  changeCommand(parent, 'restore <topic>', 'restore a deleted topic with its records, settings and group offsets')
    .option('--as <name>', 'restore it under this name')
    .option('--id <id>', 'select one of several deleted topics with the same name (see `kavka topic trash`)')
    .option('--allow-data-loss', 'restore what is left if a partition has no complete replica')
    .action((former: string, options: RestoreOptions) => {
      const input = {
        topic: { name: former, id: options.id },
        name: options.as,
        allowDataLoss: options.allowDataLoss,
        waitMs: Infinity,
        onOpenTransactions: announcer(former),
      }
      return changeAndPrint(options, restoreTopicChange, input, (outcome) => {
        if (outcome.status === 'failed') throw new UsageError(`kavka: ${former} was not restored: ${outcome.problem}`)
        if (outcome.status !== 'restored')
          throw new UsageError(
            `kavka: another request has purged ${former}, restored it under another name, or deleted it again; see \`kavka topic trash\``,
          )
        const { name, topicId: id, partitionCount: partitions, loss } = outcome
        if (loss !== null)
          process.stderr.write(`kavka: warning: records of ${name} may be missing. ${loss.split('. ')[0]}.\n`)
        const row = { topic: name, id, partitions, status: loss === null ? 'restored' : 'partially restored' }
        return { json: row, text: objectTable(['TOPIC', 'ID', 'PARTITIONS', 'STATUS'], [row]) }
      })
    })
}

function announcer(former: string): () => void {
  let isAnnounced = false
  return () => {
    if (isAnnounced) return
    isAnnounced = true
    process.stderr.write(
      `kavka: waiting for transactions that were open when ${former} was deleted to end or time out, or for a rolling upgrade to complete; the restore continues if you stop this command\n`,
    )
  }
}
