import type { Command } from 'commander'
import { throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { chooseBroker, REQUEST_LIMITS } from './bucket-requests.ts'

interface AdoptOptions extends ClientOptions, ConfirmOptions {
  readonly via?: number
}

export function addAdoptCommand(bucket: Command): void {
  clientCommand(bucket, 'adopt', 'make a new or emptied bucket at kavka.bucket.url the bucket of this cluster')
    .option(
      '--via <id>',
      'the broker that marks its bucket (default: the one with the lowest ID)',
      wholeNumber('--via'),
    )
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((options: AdoptOptions) =>
      runAndPrint(options, async (client) => {
        const broker = await chooseBroker(client, options.via)
        await confirm(
          `Records and restore points that are only in the former bucket stay unreadable. If a share is not mounted, mount it instead. Adopt the bucket of broker ${broker}?`,
          options,
        )
        const body = (version: number) => {
          if (version >= 1) return { adopt: true }
          throw new UnsupportedVersionError(`Broker ${broker} runs a version without bucket markers. Upgrade it first`)
        }
        const limits = { ...REQUEST_LIMITS, errorOf: () => ErrorCode.NONE }
        const response = await client.toBroker(broker, 'CheckBucket', body, limits)
        throwUnlessNone(response.errorCode, response.errorMessage)
        return {
          json: { broker, bucket: response.bucket },
          text: `${response.bucket} on broker ${broker} is the bucket of this cluster.\nRun \`kavka bucket check\` to find the objects that it lacks. If it lacks the backup, run \`kavka backup now --full\`.`,
        }
      }),
    )
}
