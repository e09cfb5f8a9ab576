import type { Command } from 'commander'
import { ClientError, throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { CHECK_BUCKET_LIMITS, chooseBucketBroker, counted } from '@kavka/operations'
import type { Change } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { CheckBucketResponse } from '@kavka/protocol'
import { wholeNumber } from '../../session/client-options.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { addAdoptCommand } from './adopt.ts'
import { CheckReport } from './check-report.ts'

interface CheckOptions extends ChangeOptions {
  readonly topic?: string
  readonly verify?: boolean
  readonly deleteOrphans?: boolean
  readonly via?: number
}

/** The broker finds the orphans again when it deletes them, because an object can come into use meanwhile. */
const deleteOrphansChange: Change<CheckOptions, CheckReport | null, { topic: string | null }, CheckReport> = {
  read: async (client, options, isShown) =>
    isShown ? check(client, { ...options, verify: false, deleteOrphans: false }) : null,
  plan({ topic = null }, report) {
    const { bucket, error = null, totals: { orphans = 0, orphanBytes = 0 } = {} } = report?.json() ?? {}
    const text = `Deletes ${counted(orphans, 'orphaned object')} (${formatSize(orphanBytes)}) in ${bucket}. Without --delete-orphans, the command lists them.`
    return {
      summary: `Delete the orphaned objects of ${topic === null ? 'the bucket' : `topic ${topic}`}`,
      targets: [],
      effects: orphans === 0 ? [] : [{ kind: 'deletes', text, count: orphans }],
      unknown: error === null ? [] : [`The check is incomplete: ${error}`],
      refusals: [],
      steps: { topic },
    }
  },
  apply: (client, _steps, options) => check(client, options),
}

export function addBucketCommands(program: Command): void {
  const bucket = program.command('bucket').description('check or replace the bucket of tiered storage and the backup')
  changeCommand(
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
        const resultOf = (report: CheckReport) => {
          if (!report.json().intact) process.exitCode = 1
          return { json: report.json(), text: report.text() }
        }
        if (options.deleteOrphans !== true) return resultOf(await check(client, options))
        return runChange(client, options, deleteOrphansChange, options, resultOf)
      }),
    )
  addAdoptCommand(bucket)
}

async function check(client: KafkaClient, options: CheckOptions): Promise<CheckReport> {
  const { topic = null, verify = false, deleteOrphans = false } = options
  const broker = await chooseBucketBroker(client, options.via)
  const report = new CheckReport({ broker, verify, deleteOrphans })
  let from: CheckBucketResponse['next'] = null
  try {
    do {
      const body = { topic, verify, deleteOrphans, from }
      const page: CheckBucketResponse = await client.toBroker(broker, 'CheckBucket', body, {
        ...CHECK_BUCKET_LIMITS,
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
