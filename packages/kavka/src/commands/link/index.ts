import type { Command } from 'commander'
import { addCheckLinkCommand } from './check.ts'
import { addFailoverCommand, addPromoteCommand } from './cutover.ts'
import { addCreateLinkCommand, addLinkStateCommands, addSetLinkCommand } from './lifecycle.ts'
import { addResolveCommand } from './resolve.ts'
import { addReturnOffsetsCommand } from './return-offsets.ts'
import { addReverseCommand } from './reverse.ts'
import { addLinkStatusCommand, addListLinksCommand } from './status.ts'
import { addVerifyReturnCommand } from './verify-return.ts'
import { addVerifyCommand } from './verify.ts'

export function addLinkCommands(program: Command): void {
  const link = program
    .command('link')
    .description('copy another cluster with the same offsets, for a migration or a standby')
  addCheckLinkCommand(link)
  addCreateLinkCommand(link)
  addListLinksCommand(link)
  addLinkStatusCommand(link)
  addVerifyCommand(link)
  addPromoteCommand(link)
  addFailoverCommand(link)
  addReverseCommand(link)
  addReturnOffsetsCommand(link)
  addVerifyReturnCommand(link)
  addResolveCommand(link)
  addSetLinkCommand(link)
  addLinkStateCommands(link)
}
