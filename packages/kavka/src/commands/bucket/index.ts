import type { Command } from 'commander'
import { ClientError, throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { CheckBucketResponse } from '@kavka/protocol'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { addAdoptCommand } from './adopt.ts'
import { chooseBroker, REQUEST_LIMITS } from './bucket-requests.ts'
import { CheckReport } from './check-report.ts'

interface CheckOptions extends ClientOptions {
  readonly topic?: string
  readonly verify?: true
  readonly deleteOrphans?: true
  readonly via?: number
}

export function addBucketCommands(program: Command): void {
  const bucket = program.command('bucket').description('check or replace the bucket of tiered storage and the backup')
  clientCommand(
    bucket,
    'check',
    'find missing, corrupt and orphaned objects; the exit code is 1 if an object is missing or corrupt',
  )
    .option('--topic <name>', 'check only this topic')
    .option('--verify', 'download every object and verify its checksums')
    .option('--delete-orphans', 'delete the objects that no manifest uses')
    .option(
      '--via <id>',
      'the broker that reads the bucket (default: the one with the lowest ID)',
      wholeNumber('--via'),
    )
    .action((options: CheckOptions) =>
      runAndPrint(options, async (client) => {
        const report = await check(client, options)
        if (!report.json().intact) process.exitCode = 1
        return { json: report.json(), text: report.text() }
      }),
    )
  addAdoptCommand(bucket)
}

async function check(client: KafkaClient, options: CheckOptions): Promise<CheckReport> {
  const { topic = null, verify = false, deleteOrphans = false } = options
  const broker = await chooseBroker(client, options.via)
  const report = new CheckReport({ broker, verify, deleteOrphans })
  let from: CheckBucketResponse['next'] = null
  try {
    do {
      const body = { topic, verify, deleteOrphans, from }
      const page: CheckBucketResponse = await client.toBroker(broker, 'CheckBucket', body, {
        ...REQUEST_LIMITS,
        errorOf: () => ErrorCode.NONE,
      })
      throwUnlessNone(page.errorCode, page.errorMessage)
      report.add(page)
      from = page.next
      if (from !== null && process.stderr.isTTY) process.stderr.write(`${report.progress()} so far\u001B[K\r`)
    } while (from !== null)
  } catch (error) {
    if (error instanceof UnsupportedVersionError)
      throw new UsageError(`kavka: broker ${broker} runs Apache Kafka or a version of Kavka without tiered storage`)
    if (from === null || !(error instanceof ClientError)) throw error
    // The findings of hours must not be lost with the last request.
    report.failed(error.message)
  } finally {
    if (process.stderr.isTTY) process.stderr.write('\u001B[K')
  }
  return report
}
