import type { Command } from 'commander'
import { addAddPartitionsCommand } from './add-partitions.ts'
import { addAlterTopicCommand } from './alter.ts'
import { addCreateTopicCommand } from './create.ts'
import { addDeleteTopicCommand } from './delete.ts'
import { addDescribeTopicCommand } from './describe.ts'
import { addEraseKeysCommand } from './erase/index.ts'
import { addExportTopicCommand } from './export.ts'
import { addCopyTopicCommand, addImportTopicCommand } from './import.ts'
import { addListTopicsCommand } from './list.ts'
import { addPurgeTopicCommand } from './purge.ts'
import { addRestoreTopicCommand } from './restore.ts'
import { addTrashCommand } from './trash.ts'
import { addTrimTopicCommand } from './trim.ts'

export function addTopicCommands(program: Command): void {
  const topic = program.command('topic').description('create, list and change topics')
  addListTopicsCommand(topic)
  addCreateTopicCommand(topic)
  addDescribeTopicCommand(topic)
  addAddPartitionsCommand(topic)
  addAlterTopicCommand(topic)
  addTrimTopicCommand(topic)
  addExportTopicCommand(topic)
  addImportTopicCommand(topic)
  addCopyTopicCommand(topic)
  addEraseKeysCommand(topic)
  addDeleteTopicCommand(topic)
  addTrashCommand(topic)
  addRestoreTopicCommand(topic)
  addPurgeTopicCommand(topic)
}
