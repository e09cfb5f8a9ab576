/**
 * Watches a replica whose log recovery could not read. It is hosted again when the log has been loaded again, or when
 * an operator has given up the unreadable bytes. A follower may be re-replicated first.
 */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { LogReports } from '../controller-requests/log-reports.ts'
import type { LogStore } from '../log-store.ts'
import type { Partition } from '../partition/partition.ts'

const RETRY_MS = 2_000

export interface RecoveryRetryDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly logs: LogStore
  readonly isHosted: (partition: Partition) => boolean
  readonly hostAgain: (partition: Partition) => void
  readonly reports: Pick<LogReports, 'review'>
}

export function retryRecovery(partition: Partition, dependencies: RecoveryRetryDependencies): void {
  const { scheduler, logger, logs, isHosted, hostAgain, reports } = dependencies
  const { name, topicPartition, log } = partition
  logger.warn(
    { event: 'log-repair-waiting', partition: name },
    `This replica of partition ${name} cannot lead, because recovery could not read its log. The broker keeps the ` +
      'files and retries. Check the disk. If no other replica has the unreadable records, you can give them up with ' +
      `\`kavka broker scrub --skip-unreadable ${name}\``,
  )
  const retry = async (): Promise<void> => {
    if (isHosted(partition)) await logs.retryRecovery?.(topicPartition)
    if (!isHosted(partition)) return
    if (logs.get(topicPartition) !== log) hostAgain(partition)
    else if (log.awaitsRecovery === true) scheduler.after(RETRY_MS, () => void retry())
    else if (partition.role === 'offline') hostAgain(partition)
    // Unclean recovery may be waiting for this replica.
    else reports.review(partition)
  }
  scheduler.after(RETRY_MS, () => void retry())
}
