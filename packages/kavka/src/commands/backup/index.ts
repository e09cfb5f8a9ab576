import type { Command } from 'commander'
import { addListBackupsCommand } from './list.ts'
import { addBackupNowCommand } from './now.ts'
import { addBackupStatusCommand } from './status.ts'

export function addBackupCommands(program: Command): void {
  const backup = program.command('backup').description('check the continuous backup; create and list restore points')
  addBackupStatusCommand(backup)
  addBackupNowCommand(backup)
  addListBackupsCommand(backup)
}
