import type { Command } from 'commander'
import { objectTable } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { describedConfigs } from './described-configs.ts'
import { RESOURCE_ARGUMENTS, resourceOf } from './resource.ts'

export function addListConfigCommand(config: Command): void {
  clientCommand(config, `list ${RESOURCE_ARGUMENTS}`, 'list settings and their sources')
    .option('--all', 'include settings with default values')
    .action((kind: string, name: string, options: ClientOptions & { readonly all?: true }) =>
      runAndPrint(options, async (client) => {
        const resource = resourceOf(kind, name)
        const described = await describedConfigs(client, resource.type, resource.name)
        const rows = described
          .filter(({ isDefault }) => !isDefault || options.all === true)
          .map(({ name: key, value, source }) => ({ key, value, source }))
        const text =
          rows.length === 0
            ? `All settings of ${kind} ${name} have default values. Use --all to list them.\n`
            : objectTable(['KEY', 'VALUE', 'SOURCE'], rows)
        return { json: rows, text }
      }),
    )
}
