import type { Command } from 'commander'
import { addRedriveCommand } from '../queue/redrive.ts'
import { addResetCommand } from './reset.ts'
import { addSkipCommand } from './skip.ts'

export function addStreamsCommands(program: Command): void {
  const streams = program.command('streams').description('reset a streams application, skip or redrive its bad records')
  addResetCommand(streams)
  addSkipCommand(streams)
  addRedriveCommand(streams)
}
