import { existsSync } from 'node:fs'
import type { Command } from 'commander'
import { applyOption } from '../../node/apply-option.ts'
import type { ApplyOptions } from '../../node/apply-option.ts'
import { UsageError } from '../../usage-error.ts'

/** `kavka cluster [DIRECTORY]`: runs one process per properties file until Ctrl-C. */
export function clusterCommand(program: Command): Command {
  return program
    .command('cluster')
    .argument(
      '[directory]',
      'directory with one .properties file per node (default: three nodes on ports 9092 to 9094, with data in data/)',
    )
    .option(
      '--secure',
      'secure the cluster as `kavka secure` does; its files are generated in data/secured on first use',
    )
    .addOption(applyOption())
    .description('run a local multi-node cluster, or inspect and rebalance a cluster')
    .action(
      async (directory: string | undefined, options: ApplyOptions & { readonly secure?: true }, cluster: Command) => {
        const { secure, apply } = options
        if (directory !== undefined && /^[\w-]+$/.test(directory) && !existsSync(directory)) {
          const names = cluster.commands.map((command) => command.name()).join(', ')
          throw new UsageError(
            `kavka: '${directory}' is neither a command of \`kavka cluster\` (${names}) nor an existing directory`,
          )
        }
        const [{ runCluster }, { localCluster }] = await Promise.all([
          import('../../cluster/run-cluster.ts'),
          import('../../cluster/local-cluster.ts'),
        ])
        if (secure !== true) return runCluster(directory ?? localCluster, apply)
        const { securedCopy } = await import('../../secure/secured-copy.ts')
        return runCluster(await securedCopy(directory ?? localCluster), apply)
      },
    )
}
