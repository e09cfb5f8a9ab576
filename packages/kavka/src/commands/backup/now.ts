import type { Command } from 'commander'
import { visibleText } from '@kavka/kernel'
import { restorePointChange } from '@kavka/operations'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { pointJson, pointTable } from './texts.ts'
import { staleNotes } from './stale-partitions.ts'

export function addBackupNowCommand(backup: Command): void {
  changeCommand(
    backup,
    'now',
    'create a restore point and check its objects; the exit code is 1 if the point is partial or a missing object cannot be replaced',
  )
    .option(
      '--full',
      'upload all local records again, for example after the bucket was emptied or an object is corrupt',
    )
    .action((options: ChangeOptions & { readonly full?: true }) =>
      runAndPrint(options, (client) => {
        let printed = ''
        const onWaiting = (problem: string | null): void => {
          const line =
            problem === null
              ? 'waiting for the restore point; the brokers continue if you stop this command'
              : `retrying: ${problem}`
          if (line !== printed) process.stderr.write(visibleText(`kavka: ${line}\n`))
          printed = line
        }
        return runChange(client, options, restorePointChange, { full: options.full === true, onWaiting }, (point) => {
          process.exitCode = point.stale === null ? 0 : 1
          const notes = staleNotes(point.stale).map((line) => `${line}\n`)
          return { json: pointJson(point), text: pointTable([point]) + notes.join('') }
        })
      }),
    )
}
