/** Decides UpdateBackup, which is the only way to make a point of the backup count. */
import { ErrorCode } from '@kavka/protocol'
import type { UpdateBackupRequest } from '@kavka/protocol'
import { backupRecord } from '../backup-part.ts'
import type { BackupState } from '../backup-part.ts'
import { obstacleToBackup } from './backup-settings.ts'
import type { DecisionContext } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import { rejected, runnerOf, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'

/** Each request names the state that it expects, so a late or repeated request changes nothing. */
export function decideUpdateBackup({ image }: DecisionContext, request: UpdateBackupRequest): Update {
  if (request.brokerId !== runnerOf(image))
    return rejected(ErrorCode.NOT_COORDINATOR, `Broker ${request.brokerId} is not the backup runner`)
  if (request.action === 'sync') return updated([])
  const obstacle = request.action === 'start' ? obstacleToBackup(image) : null
  if (obstacle !== null) return rejected(ErrorCode.INVALID_REQUEST, obstacle)
  const record = recordOf(image.backup.current, request)
  return record === null
    ? rejected(ErrorCode.INVALID_UPDATE_VERSION, 'The backup has changed since the request was sent')
    : updated([record])
}

function recordOf(backup: BackupState | null, request: UpdateBackupRequest): MetadataRecord | null {
  const { backupId, action, sequence, attempt, timeMs, isComplete, topics, sizeBytes, stale } = request
  const isNext = sequence === (backup?.nextSequence ?? 0)
  // Skipping a number makes a second start fail, and ends the wait of the tiers that only the former backup used.
  if (action === 'start' && isNext)
    return backupRecord({ backupId, state: 'active', startedAtMs: timeMs, firstSequence: sequence + 1 })
  if (backup?.backupId !== backupId) return null
  if (backup.state === 'deleting') return action === 'remove' ? backupRecord({ ...backup, state: 'removed' }) : null
  if (action === 'add-point' && isNext)
    return { kind: 'backup-point', sequence, attempt, timeMs, isComplete, topics, sizeBytes, stale }
  if (action === 'end' && isNext) return backupRecord({ ...backup, state: 'deleting' })
  const isRemovable = sequence === backup.firstSequence && backup.points.has(sequence + 1)
  return action === 'remove-point' && isRemovable ? backupRecord({ ...backup, firstSequence: sequence + 1 }) : null
}
