import { adoptBucketChange } from '@kavka/operations'
import type { Command } from 'commander'
import { wholeNumber } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'

export function addAdoptCommand(parent: Command): void {
  changeCommand(parent, 'adopt', 'make a new or emptied bucket at kavka.bucket.url the bucket of this cluster')
    .option(
      '--via <id>',
      'the broker that marks its bucket (default: the one with the lowest ID)',
      wholeNumber('--via'),
    )
    .action((options: ChangeOptions & { readonly via?: number }) =>
      changeAndPrint(options, adoptBucketChange, { via: options.via }, ({ broker, bucket }) => ({
        json: { broker, bucket },
        text: `${bucket} on broker ${broker} is the bucket of this cluster.\nRun \`kavka bucket check\` to find the objects that it lacks. If it lacks the backup, run \`kavka backup now --full\`.`,
      })),
    )
}
