/** Connects the backup to the parts of a broker. It stops together with tiered storage, whose bucket it uses. */
import { Backup } from '@kavka/backup'
import type { ReplicaManager } from '@kavka/replication'
import type { Tiering } from '@kavka/tiering'
import type { CoordinatorSide } from './coordinator-side.ts'
import type { PartDependencies } from './node-settings.ts'

export function createBackup(
  { context }: Tiering,
  replicas: ReplicaManager,
  { channels, transactions }: CoordinatorSide,
  { loggers }: PartDependencies,
): Backup {
  const brokers = channels.channel('backup')
  return new Backup({
    ...context,
    logger: loggers.get('kavka.Backup'),
    replicas,
    commits: transactions.markers.commits,
    isTransactionLogLoaded: (partition) => transactions.coordinator.isLoaded(partition),
    sendStep: (brokerId, request) => brokers.request(brokerId, 'BackupStep', request),
  })
}
