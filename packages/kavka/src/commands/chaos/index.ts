import type { Command } from 'commander'
import { addAppCommand } from './app.ts'
import { addClusterTestCommand } from './cluster.ts'
import { exitInconclusiveOnUsageErrors } from './exit-codes.ts'

/** `kavka chaos`: injects faults and judges the result. */
export function addChaosCommands(program: Command): void {
  const chaos = program.command('chaos').description('inject faults and check that no record is lost')
  exitInconclusiveOnUsageErrors(chaos)
  addClusterTestCommand(chaos)
  addAppCommand(chaos)
}
