import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { describeUpgrade, finalizeUpgrade } from '@kavka/operations'
import type { UpgradeState } from '@kavka/operations'
import { releaseOfFormatLevel } from '@kavka/protocol'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { table } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'

interface UpgradeOptions extends ClientOptions, ConfirmOptions {
  readonly finalize?: true
}

export function addUpgradeCommand(cluster: Command): void {
  clientCommand(cluster, 'upgrade', 'show the version of each node and whether a rollback is possible')
    .option('--finalize', 'let the nodes write the stored formats of the new release; this cannot be undone')
    .option('-y, --yes', 'do not ask before finalizing')
    .action((options: UpgradeOptions) =>
      runAndPrint(options, async (client) => {
        const found = await describeUpgrade(client)
        if (found === null) {
          throw new UsageError(
            'kavka: cannot describe the upgrade: it requires a running broker of Kavka 0.5.0 or later, and the Describe permission on the cluster',
          )
        }
        const state = options.finalize ? await finalize(client, found, options) : found
        return { json: state, text: upgradeText(state) }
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

async function finalize(client: KafkaClient, state: UpgradeState, options: ConfirmOptions): Promise<UpgradeState> {
  const { rollbackTo, outdatedNodes, targetFormatLevel } = state
  if (rollbackTo === null) return state
  if (outdatedNodes.length > 0) {
    throw new UsageError(
      `kavka: cannot finalize the upgrade, because these nodes are registered with an older version: ${outdatedNodes.join(', ')}. ` +
        'Upgrade them. If a node no longer exists, remove it with `kavka broker decommission` or `kavka quorum remove`',
    )
  }
  await confirm(`After finalization, the cluster cannot be rolled back to ${rollbackTo}. Continue?`, options)
  await finalizeUpgrade(client, targetFormatLevel)
  return { ...state, formatLevel: targetFormatLevel, rollbackTo: null }
}

function summary({ formatLevel, rollbackTo, outdatedNodes }: UpgradeState): string {
  if (rollbackTo === null)
    return `Format level ${formatLevel} is finalized. A rollback to a release before ${releaseOfFormatLevel(formatLevel)} is not possible.`
  const next =
    outdatedNodes.length > 0
      ? `Nodes left to upgrade: ${outdatedNodes.join(', ')}.`
      : 'All nodes are upgraded. To finish, run `kavka cluster upgrade --finalize`.'
  return `The cluster is at format level ${formatLevel}. A rollback to ${rollbackTo} is possible.\n${next}`
}
