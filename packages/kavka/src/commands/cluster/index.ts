import type { Command } from 'commander'
import { addGrowCommand } from './grow.ts'
import { addHealthCommand } from './health.ts'
import { addInfoCommand } from './info.ts'
import { addRebalanceCommand } from './rebalance.ts'
import { clusterCommand } from './run.ts'
import { addUpgradeCommand } from './upgrade.ts'

export function addClusterCommands(program: Command): void {
  const cluster = clusterCommand(program)
  addInfoCommand(cluster)
  addHealthCommand(cluster)
  addRebalanceCommand(cluster)
  addGrowCommand(cluster)
  addUpgradeCommand(cluster)
}
