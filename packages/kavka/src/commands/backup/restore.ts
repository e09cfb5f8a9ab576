import type { Command } from 'commander'
import { BrokerError, DeadlineError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { visibleText } from '@kavka/kernel'
import { counted, isRestoreRequired, startRestore, waitForRestore } from '@kavka/operations'
import type { RestoreProgress } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { RestoreBackupRequest, RestoreBackupResponse } from '@kavka/protocol'
import { table } from '../../output/table.ts'
import { appended, clientCommand, wholeNumber } from '../../session/client-options.ts'
import { errorMessageOf } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { adviceAfterRestore } from './restore-advice.ts'
import { restoreRequestOf } from './restore-request.ts'
import type { RestoreOptions } from './restore-request.ts'
import { parseSourceUrl } from './source-url.ts'
import { progressText, timeText } from './texts.ts'
import { restoreWarnings, retentionNote } from './restore-warnings.ts'
import { staleJson } from './stale-partitions.ts'

/** As for a cancelled placement operation. */
const EXIT_CANCELLED = 3
const LINE_INTERVAL_MS = 2_000
const PROBLEMS_SHOWN_MAX = 5

export function addRestoreCommand(program: Command): void {
  clientCommand(program, 'restore', 'restore a whole cluster or single topics from a continuous backup')
    .option(
      '--from <url>',
      "the bucket with the backup, which the brokers read (default: the cluster's kavka.bucket.url)",
      parseSourceUrl,
    )
    .option('--backup <id>', 'select one of several backups in the bucket (see `kavka backup list`)')
    .option(
      '--at <time>',
      'use the newest point at or before this time, such as 2026-12-31T12:00:00Z or -2h (default: the newest point)',
    )
    .option('--topic <name>', 'restore only this topic, into a running cluster; may be repeated', appended)
    .option('--as <name>', 'restore the topic under this name')
    .option(
      '-c, --config <key=value>',
      'override a setting of each topic, such as retention.ms=-1; may be repeated',
      appended,
    )
    .option(
      '--replication-factor <count>',
      'replication factor (default: as in the backup, as far as the cluster has brokers)',
      wholeNumber('--replication-factor', 1),
    )
    .option(
      '--offset-gap <count>',
      'offsets to skip after the restored records (default: at least 1000000000, or 0 with --as)',
      wholeNumber('--offset-gap'),
    )
    .option('--skip-acls', 'do not restore the ACLs')
    .option('--allow-data-loss', 'skip missing and corrupt objects, restore all that is intact, and list the rest')
    .option('--skip-cluster-restore', 'with --topic: open a cluster that waits for a restore (kavka.restore.required)')
    .option('--read-only', 'rehearse the restore without any write to a bucket')
    .option('--dry-run', 'only validate the restore, check that its objects exist, and list the topics')
    .option('--no-wait', 'start the restore and return')
    .action((options: RestoreOptions) => runAndPrint(options, (client) => restore(client, options)))
}

async function restore(client: KafkaClient, options: RestoreOptions): Promise<CommandResult> {
  const request = restoreRequestOf(options, client.scheduler.wallMs())
  if (request.topics.length > 0 && options.skipClusterRestore !== true && (await isRestoreRequired(client)))
    throw new UsageError(
      'kavka: this cluster waits for the restore of the whole cluster (kavka.restore.required). Restoring single topics opens it to clients, and prevents that restore. Omit --topic, or add --skip-cluster-restore',
    )
  const begun = await start(client, request)
  const what = `${counted(begun.topics.length, 'topic')} from the point ${timeText(begun.timeMs)} of backup ${begun.backupId}`
  const warnings = restoreWarnings(request, begun)
  if (request.validateOnly)
    return resultOf(begun, 'dry-run', [
      `Would restore ${what}. Nothing was changed.`,
      retentionNote(begun),
      ...warnings,
    ])
  if (begun.restoreId !== request.restoreId)
    note('this restore has already begun; its existing topics keep the options of the first command')
  if (!options.wait)
    return resultOf(begun, 'started', [
      `Started to restore ${what}. \`kavka backup status --watch\` shows the progress.`,
      retentionNote(begun),
      ...warnings,
    ])
  note(`restoring ${what}; the restore continues if you stop this command`)
  for (const line of warnings.filter((one) => one.startsWith('Warning: ')))
    note(line.replace(/:$/, '; the result has the list'))
  const progress = await waitForRestore(client, begun, progressPrinter(client))
  const deleted = begun.topics.length - (progress?.topics ?? 0)
  if (deleted > 0) process.exitCode = EXIT_CANCELLED
  if (progress === null)
    return resultOf(begun, 'cancelled', ['The restore was cancelled, because its topics were deleted.'])
  // The leaders find corrupt objects only when they read them.
  const losses = new Map([...begun.losses, ...progress.losses].map((one) => [one.key, one]))
  const ended = { ...begun, downloadBytesPerSecond: -1, losses: [...losses.values()] }
  const steps = [retentionNote(begun), ...adviceAfterRestore(request, progress)]
  const advice = [...steps.map((line) => `- ${line}`), ...restoreWarnings(request, ended)]
  if (deleted <= 0) return resultOf(ended, progress.state, [`Restored ${what}.`, ...advice])
  return resultOf(ended, 'partly-cancelled', [
    `The restore was cancelled for ${counted(deleted, 'deleted topic')}. The other topics are restored; see \`kavka topic list\`.`,
    ...advice,
  ])
}

async function start(client: KafkaClient, request: RestoreBackupRequest): Promise<RestoreBackupResponse> {
  try {
    return await startRestore(client, request)
  } catch (error) {
    const advised = (advice: string): UsageError =>
      new UsageError(`kavka: ${errorMessageOf(error as Error).replace(/\.$/, '')}. ${advice}`)
    if (error instanceof DeadlineError && !error.neverSent && !request.validateOnly)
      throw advised(
        'The restore may have begun. Repeat this command if `kavka backup status` does not show it, or shows it as creating',
      )
    if (error instanceof BrokerError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS && request.topics.length > 0)
      throw advised(
        'Choose another name with --as. If an earlier command is restoring the topic, `kavka backup status` shows its progress',
      )
    throw error
  }
}

/** Prints the lines that have changed. */
function progressPrinter({
  scheduler,
}: KafkaClient): (progress: RestoreProgress | null, problems: readonly string[]) => void {
  let printed = { lines: [] as string[], atMs: scheduler.monotonicMs() }
  return (progress, problems) => {
    const atMs = scheduler.monotonicMs()
    if (atMs - printed.atMs < LINE_INTERVAL_MS) return
    const lines = [
      ...(progress === null ? [] : [progressText(progress)]),
      ...problems.slice(0, PROBLEMS_SHOWN_MAX).map((one) => `retrying: ${one}`),
    ]
    for (const line of lines) if (!printed.lines.includes(line)) note(line)
    printed = { lines, atMs }
  }
}

function note(line: string): void {
  process.stderr.write(visibleText(`kavka: ${line}\n`))
}

function resultOf(begun: RestoreBackupResponse, state: string, lines: readonly string[]): CommandResult {
  const { restoreId, backupId, clusterId, sequence, timeMs } = begun
  const topics = begun.topics
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, ...one }) => ({ topic: name, ...one }))
  const rows = topics.map((one) => [
    one.topic,
    one.partitions,
    one.replicas,
    formatSize(one.sizeBytes),
    formatSize(one.tieredBytes),
  ])
  return {
    json: {
      state,
      restoreId: state === 'dry-run' ? null : restoreId,
      backupId,
      clusterId,
      sequence,
      time: timeText(timeMs),
      topics,
      ...staleJson(begun.stale),
      excludedTopics: begun.excludedTopics,
      losses: begun.losses,
      retentionGraceMs: begun.retentionGraceMs,
      downloadBytesPerSecond: begun.downloadBytesPerSecond < 0 ? null : begun.downloadBytesPerSecond,
    },
    text: `${table(['TOPIC', 'PARTITIONS', 'REPLICAS', 'LOCAL', 'REMOTE'], rows)}\n${lines.join('\n')}\n`,
  }
}
