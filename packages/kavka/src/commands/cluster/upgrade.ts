import type { Command } from 'commander'
import { describeUpgrade, finalizeUpgradeChange } from '@kavka/operations'
import type { UpgradeState } from '@kavka/operations'
import { table } from '../../output/table.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'

interface UpgradeOptions extends ChangeOptions {
  readonly finalize?: true
}

export function addUpgradeCommand(cluster: Command): void {
  changeCommand(cluster, 'upgrade', 'show the version of each node and whether a rollback is possible')
    .option('--finalize', 'let the nodes write the stored formats of the new release; this cannot be undone')
    .action((options: UpgradeOptions) =>
      runAndPrint(options, async (client) => {
        const found = await describeUpgrade(client)
        if (options.finalize !== true) return { json: found, text: upgradeText(found) }
        return runChange(client, options, finalizeUpgradeChange, {}, (_, { steps }) => {
          const state = { ...found, formatLevel: steps ?? found.targetFormatLevel, rollbackTo: null }
          return { json: state, text: upgradeText(state) }
        })
      }),
    )
}

export function upgradeText(state: UpgradeState): string {
  const rows = state.nodes.map(({ id, roles, version, isVersionReported, formatLevelMax }) => {
    // Several releases share the newest format level.
    const isOpen = !isVersionReported && formatLevelMax === state.targetFormatLevel
    return [id, roles.join(','), isOpen ? `${version} or later (not reported)` : version, formatLevelMax]
  })
  return `${table(['NODE', 'ROLES', 'VERSION', 'NEWEST FORMAT'], rows)}\n${summary(state)}\n`
}

function summary({ formatLevel, rollbackTo, outdatedNodes }: UpgradeState): string {
  if (rollbackTo === null) return `Format level ${formatLevel} is finalized. A rollback is supported only to 0.7.0.`
  const next =
    outdatedNodes.length > 0
      ? `Nodes left to upgrade: ${outdatedNodes.join(', ')}.`
      : 'All nodes are upgraded. To finish, run `kavka cluster upgrade --finalize`.'
  return `The cluster is at format level ${formatLevel}. A rollback to ${rollbackTo} is possible.\n${next}`
}
