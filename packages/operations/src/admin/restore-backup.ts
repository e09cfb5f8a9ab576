/** Starts a restore from a bucket, and waits until its topics serve. */
import type { KafkaClient } from '@kavka/client'
import { isRetriable } from '@kavka/client'
import type { Encodable, RestoreBackupRequest, RestoreBackupResponse, Uuid } from '@kavka/protocol'
import { backupRequest, BUCKET_TIMEOUTS } from './backup-request.ts'
import { backupStatus } from './backup-status.ts'
import type { RestoreProgress } from './backup-status.ts'

/** Between these limits, a poll waits for a tenth of the time so far, so that a small restore ends promptly. */
const POLL_MS = { min: 20, max: 250 }
/** A broker whose metadata lags does not know a new restore either. */
const UNKNOWN_MS_MAX = 5_000

/** Every retry has the same `restoreId`, so it continues the restore instead of starting another one. */
export function startRestore(
  client: KafkaClient,
  request: Encodable<RestoreBackupRequest> & { readonly restoreId: Uuid },
): Promise<RestoreBackupResponse> {
  return backupRequest(client, 'RestoreBackup', request, BUCKET_TIMEOUTS)
}

/**
 * Resolves with null if the restore was cancelled by the deletion of all its topics. Keeps waiting while the cluster is
 * unreachable, because the restore survives that.
 */
export async function waitForRestore(
  client: KafkaClient,
  { restoreId, topics }: Pick<RestoreBackupResponse, 'restoreId' | 'topics'>,
  onProgress: (progress: RestoreProgress | null, problems: readonly string[]) => void = () => {},
): Promise<RestoreProgress | null> {
  let unknownSinceMs: number | null = null
  const startedMs = client.scheduler.monotonicMs()
  const pollMs = (): number =>
    Math.min(POLL_MS.max, Math.max(POLL_MS.min, Math.ceil((client.scheduler.monotonicMs() - startedMs) / 10)))
  for (; ; await client.pause(pollMs())) {
    try {
      const { restores, problems, unknownOn } = await backupStatus(client)
      const progress = restores.find((one) => one.restoreId === restoreId) ?? null
      if (progress?.state === 'copying' || progress?.state === 'complete')
        return progress.topics === 0 && topics.length > 0 ? null : progress
      const nowMs = client.scheduler.monotonicMs()
      unknownSinceMs = progress === null ? (unknownSinceMs ?? nowMs) : null
      if (unknownSinceMs !== null && nowMs - unknownSinceMs >= UNKNOWN_MS_MAX) return null
      onProgress(progress, [
        ...problems
          .filter(({ task }) => task === 'restore')
          .map(({ broker, message }) => `Broker ${broker}: ${message}`),
        ...unknownOn.map(({ broker }) => `Broker ${broker} does not respond`),
      ])
    } catch (error) {
      if (!isRetriable(error)) throw error
      unknownSinceMs = null
      onProgress(null, [`Waiting for the cluster: ${(error as Error).message}`])
    }
  }
}
