import type { Command } from 'commander'
import { UsageError } from '../../usage-error.ts'
import { operationCommand } from '../placement/operation-command.ts'
import type { OperationOptions } from '../placement/operation-command.ts'

/** `kavka cluster grow`: turns a single node into a cluster of three. */
export function addGrowCommand(cluster: Command): void {
  operationCommand(
    cluster,
    'grow <directory> [hosts...]',
    'grow a single node to three: write the files of two new nodes, given as HOST[:PORT], beside its properties file',
  )
    .option('--finish', 'once the new nodes run: make them voters, and replicate all topics')
    .action(async (directory: string, hosts: readonly string[], options: OperationOptions & { finish?: true }) => {
      if (hosts.length !== (options.finish === true ? 0 : 2))
        throw new UsageError('kavka: name the hosts of the two new nodes, or use --finish without hosts')
      const { finishGrowth, prepareGrowth } = await import('./growth-steps.ts')
      return options.finish === true ? finishGrowth(directory, options) : prepareGrowth(directory, hosts, options)
    })
}
