import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ControllerFeature } from '../controller-feature.ts'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext } from '../decision.ts'
import { isAwaitingRestore, wholeClusterRestore } from '../restores-part.ts'
import { checkBackupSettings } from './backup-settings.ts'
import { decideStartRestore } from './start-restore.ts'
import { decideUpdateBackup } from './update-backup.ts'
import { decideUpdateRestore, restoreUpkeep } from './update-restore.ts'

export const backupFeature: ControllerFeature = {
  nodeApis: {
    [ApiKey.UpdateBackup]: decideUpdateBackup,
    [ApiKey.StartRestore]: decideStartRestore,
    [ApiKey.UpdateRestore]: decideUpdateRestore,
  },
  checkTopicCreation: checkNoRestoreIsDue,
  checkBrokerConfigs: checkBackupSettings,
  upkeep: {
    cause: { reason: 'restores', description: 'a topic from a backup was erased' },
    isDue: (image) => restoreUpkeep(image).length > 0,
    records: ({ image }) => restoreUpkeep(image),
  },
}

/** The error is retriable, so that clients of the old cluster wait for their topics. */
function checkNoRestoreIsDue({ image, settings }: DecisionContext): ApiError | null {
  if (!isAwaitingRestore(image, settings.config.kavkaRestoreRequired)) return null
  return apiError(
    ErrorCode.LEADER_NOT_AVAILABLE,
    wholeClusterRestore(image) === null
      ? 'This cluster creates no topics before `kavka restore` has run (kavka.restore.required).'
      : 'A restore is creating the topics of this cluster. If `kavka restore` has stopped, repeat it.',
  )
}
