/** Serves the requests of `kavka backup` and `kavka restore`, and the steps of the backup runner. */
import type { Backup, BackupProblem } from '@kavka/backup'
import { auditedRequest, CLUSTER } from '@kavka/broker'
import type { ExtensionHandler } from '@kavka/broker'
import type { Result } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'

const refused = (errorCode: number): { readonly errorCode: number } => ({ errorCode })
/** A location makes the brokers read it with their credentials, and a restore creates ACLs. */
const ALTER_CLUSTER = { needs: () => [['Alter Cluster', CLUSTER] as const], refused }

const describeBackup = (backup: Backup): ExtensionHandler<'DescribeBackup'> => ({
  apiKey: ApiKey.DescribeBackup,
  versions: [0, 0],
  access: { needs: ({ from }) => [[from === null ? 'Describe Cluster' : 'Alter Cluster', CLUSTER]], refused },
  async handle({ from, allPoints }) {
    if (from === null) return { kind: 'response', body: backup.status(allPoints) }
    const found = await backup.backupsAt(from, allPoints)
    return { kind: 'response', body: found.ok ? { ...backup.status(), backups: found.value } : errorOf(found.error) }
  },
})

const createRestorePoint = (backup: Backup): ExtensionHandler<'CreateRestorePoint'> => ({
  apiKey: ApiKey.CreateRestorePoint,
  versions: [0, 0],
  access: ALTER_CLUSTER,
  handle: async (request) => ({
    kind: 'response',
    body: { ...bodyOf(await backup.createPoint(request)), runnerId: backup.runnerId },
  }),
})

const restoreBackup = (backup: Backup): ExtensionHandler<'RestoreBackup'> => ({
  apiKey: ApiKey.RestoreBackup,
  versions: [0, 0],
  access: ALTER_CLUSTER,
  async handle(request, context, { audit }) {
    const begun = await backup.restore(request)
    if (begun.ok && !request.validateOnly) {
      const from = `from point ${begun.value.sequence} of backup ${begun.value.backupId}`
      const topics = request.topics.map(({ name, newName }) => `topic ${name} being restored as ${newName} ${from}`)
      audit.changed(auditedRequest(context), topics.length > 0 ? topics : [`cluster being restored ${from}`])
    }
    return { kind: 'response', body: bodyOf(begun) }
  },
})

const backupStep = (backup: Backup): ExtensionHandler<'BackupStep'> => ({
  apiKey: ApiKey.BackupStep,
  versions: [0, 0],
  handle: async (request) => ({ kind: 'response', body: await backup.step(request) }),
})

export const backupHandlers = (backup: Backup) =>
  [describeBackup, createRestorePoint, restoreBackup, backupStep].map((create) => create(backup))

function bodyOf<Body>(result: Result<Body, BackupProblem>): Body | ReturnType<typeof errorOf> {
  return result.ok ? result.value : errorOf(result.error)
}

function errorOf({ errorCode = ErrorCode.KAFKA_STORAGE_ERROR, message }: BackupProblem) {
  return { errorCode, errorMessage: message }
}
