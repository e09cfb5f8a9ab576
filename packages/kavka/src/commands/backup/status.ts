import { describeConfigs, noneIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { formatDuration } from '@kavka/kernel'
import { backupStatus, isBackupStale, numbered } from '@kavka/operations'
import type { BackupStatus } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import type { Command } from 'commander'
import { paragraphs, table, tableSection } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { errorMessageOf } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { lossesText } from './restore-warnings.ts'
import { staleNotes } from './stale-partitions.ts'
import { DOWNLOAD_LIMIT, downloadLimitNotes, ENABLE_COMMAND, pointJson, progressText, timeText } from './texts.ts'

/** A `pending` backup has no restore point yet. An `idle` one is not meant to create any. */
type State = 'ok' | 'partial' | 'disabled' | 'idle' | 'pending' | 'stale' | 'failing'
type Summary = ReturnType<typeof summaryOf>

const PROBLEMS_SHOWN_MAX = 10
const SETTINGS_TIMEOUT_MS = 3_000

export function addBackupStatusCommand(backup: Command): void {
  watchableCommand(
    backup,
    'status',
    'show the newest restore point, problems and restores; the exit code is 1 if an object is missing, a task fails, or an enabled backup has no recent, complete point',
  ).action((options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const status = await backupStatus(client)
      const summary = summaryOf(status)
      process.exitCode = summary.healthy ? 0 : 1
      const notes = [
        ...notesOf(summary),
        ...(await restoreLimitNotes(client, status)),
        ...staleNotes(status.backup?.points.at(-1)?.stale ?? null),
        ...status.restores.flatMap(({ losses }) => lossesText(losses)),
      ]
        .map((note) => `${note}\n`)
        .join('')
      return { json: summary, text: paragraphs(overviewText(summary), restoresText(status), notes) }
    }),
  )
}

async function restoreLimitNotes(client: KafkaClient, { restores, enabledOn, disabledOn }: BackupStatus) {
  if (restores.every(({ state }) => state === 'complete')) return []
  const resource = { type: ConfigResourceType.BROKER, name: String(enabledOn[0] ?? disabledOn[0]) }
  const configs = await describeConfigs(client, resource, { timeoutMs: SETTINGS_TIMEOUT_MS }).catch(noneIfFailed)
  return downloadLimitNotes(Number(configs.find(({ name }) => name === DOWNLOAD_LIMIT)?.value))
}

function summaryOf(status: BackupStatus) {
  const { backup, nowMs, bucket, intervalMs, retentionMs, runnerId, idleReason, enabledOn, disabledOn, problems } =
    status
  const newest = backup?.points.at(-1)
  const newestPoint = newest === undefined ? null : { ...pointJson(newest), ageMs: Math.max(0, nowMs - newest.timeMs) }
  const state = stateOf(status, newestPoint?.ageMs ?? null)
  return {
    state,
    healthy: problems.length === 0 && state !== 'stale' && state !== 'pending' && state !== 'partial',
    idleReason,
    bucket,
    backupId: backup?.backupId ?? null,
    intervalMs,
    retentionMs,
    runner: runnerId < 0 ? null : runnerId,
    points: backup?.pointCount ?? 0,
    oldestTime: newest === undefined ? null : timeText(backup!.oldestTimeMs),
    newestPoint,
    enabledOn,
    disabledOn,
    unknownOn: status.unknownOn.map(({ broker, error }) => ({ broker, reason: errorMessageOf(error) })),
    problems: problems.map(({ sinceMs, ...one }) => ({ ...one, since: timeText(sinceMs) })),
    restores: status.restores.map(({ timeMs, isWholeCluster, isReadOnly, ...one }) => ({
      ...one,
      time: timeText(timeMs),
      wholeCluster: isWholeCluster,
      readOnly: isReadOnly,
    })),
  }
}

function stateOf({ problems, enabledOn, idleReason, intervalMs, backup }: BackupStatus, ageMs: number | null): State {
  if (problems.some(({ task }) => task !== 'restore')) return 'failing'
  if (enabledOn.length === 0) return 'disabled'
  if (idleReason !== null) return 'idle'
  if (ageMs === null) return 'pending'
  if (isBackupStale(ageMs, intervalMs)) return 'stale'
  return backup?.points.at(-1)?.stale == null ? 'ok' : 'partial'
}

function overviewText({ newestPoint: newest, ...summary }: Summary): string {
  const points =
    newest === null
      ? [['restore points', 0]]
      : [
          ['newest point', `${newest.time} (${formatDuration(newest.ageMs)} ago)`],
          ['oldest point', summary.oldestTime],
          ['restore points', summary.points],
          ['topics', newest.topics],
          ['size', formatSize(newest.sizeBytes)],
          ['backup ID', summary.backupId],
        ]
  return table(
    ['BACKUP', summary.state],
    [
      ...points,
      ['bucket', summary.bucket],
      ['interval', formatDuration(summary.intervalMs)],
      ['retention', formatDuration(summary.retentionMs)],
    ],
  )
}

function restoresText({ restores }: BackupStatus): string {
  const rows = restores.map((one) => [
    one.url,
    timeText(one.timeMs),
    `${one.isWholeCluster ? 'cluster' : 'topics'}${one.isReadOnly ? ',read-only' : ''}`,
    one.state,
    progressText(one),
  ])
  return tableSection('RESTORES', ['FROM', 'POINT', 'SCOPE', 'STATE', 'PROGRESS'], rows)
}

function notesOf(summary: Summary): string[] {
  const { problems, enabledOn, disabledOn, unknownOn, restores } = summary
  const notes = problems
    .slice(0, PROBLEMS_SHOWN_MAX)
    .map(({ broker, since, message }) => `Problem on broker ${broker} since ${since}: ${message}`)
  if (problems.length > PROBLEMS_SHOWN_MAX) notes.push(`--json shows ${problems.length - PROBLEMS_SHOWN_MAX} more.`)
  if (enabledOn.length > 0 && disabledOn.length > 0)
    notes.push(
      `Warning: kavka.backup.enable is true on ${numbered('broker', enabledOn)}, but false on ${numbered('broker', disabledOn)}. Set it on every broker, or run ${ENABLE_COMMAND}.`,
    )
  else notes.push(...stateNotes(summary))
  for (const { broker, reason } of unknownOn)
    notes.push(`Warning: the problems and the progress of broker ${broker} are unknown: ${reason}`)
  if (restores.some(({ state }) => state === 'creating'))
    notes.push(
      'A restore has not created all of its topics. If `kavka restore` is no longer running, repeat that command.',
    )
  return notes
}

function stateNotes({ state, idleReason, newestPoint, retentionMs, bucket }: Summary): string[] {
  if (state === 'idle') return [`No restore points are created. ${idleReason}.`]
  if (state === 'pending')
    return ['The first restore point needs an upload of all local records. `kavka backup now` waits for it.']
  if (state === 'stale')
    return [
      'No broker reports an error, so an upload is probably still running. Check the throughput to the bucket and remote.log.manager.copy.max.bytes.per.second.',
    ]
  if (state !== 'disabled') return []
  const enable = `To enable the backup, ${bucket === null ? 'set kavka.bucket.url on every broker and ' : ''}run ${ENABLE_COMMAND}.`
  if (newestPoint === null) return [enable]
  return [`The last restore point expires in ${formatDuration(Math.max(0, retentionMs - newestPoint.ageMs))}.`, enable]
}
