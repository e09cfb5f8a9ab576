/** Creates a restore point now. */
import { backupStatus } from '../../admin/backup-status.ts'
import type { BackupStatus } from '../../admin/backup-status.ts'
import { createRestorePoint } from '../../admin/restore-points.ts'
import type { RestorePoint } from '../../admin/restore-points.ts'
import type { Change } from '../change.ts'

interface NewRestorePoint {
  readonly full: boolean
  readonly onWaiting: (problem: string | null) => void
}

export const restorePointChange: Change<NewRestorePoint, BackupStatus | null, { full: boolean }, RestorePoint> = {
  read: async (client, _input, isShown) => (isShown ? backupStatus(client) : null),

  plan({ full }, status) {
    const plan = { summary: 'Create a restore point', targets: [], effects: [], refusals: [], steps: { full } }
    const unknown = status?.unknownOn.map(({ broker }) => `Broker ${broker} did not respond.`) ?? []
    if (status === null) return { ...plan, unknown }
    const obstacle = status.enabledOn.length === 0 ? 'The backup is disabled (kavka.backup.enable)' : status.idleReason
    if (obstacle !== null) return { ...plan, unknown, refusals: [{ code: 'INVALID_REQUEST', text: `${obstacle}.` }] }
    const records = full || (status.backup?.pointCount ?? 0) === 0 ? 'all local records' : 'the new records'
    const text = `Uploads ${records} to ${status.bucket}, and creates a restore point.`
    return { ...plan, unknown, effects: [{ kind: 'creates', text }] }
  },

  apply: (client, { full }, { onWaiting }) => createRestorePoint(client, { full, onWaiting }),
}
