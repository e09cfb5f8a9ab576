/** Recognizes a cluster that serves no topics until it is restored. */
import { BrokerError, ClientError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode, reportIn, reportRequest } from '@kavka/protocol'
import { backupReportIn } from '../diagnosis/cluster/backup-verdicts.ts'

const TIMEOUT = { timeoutMs: 3_000 } as const

/** False if the brokers do not say. */
export async function isRestoreRequired(client: KafkaClient): Promise<boolean> {
  try {
    const response = await client.toAnyBroker('DescribeReport', reportRequest('health', 'quick'), TIMEOUT)
    const evidence = reportIn('health', response)
    return evidence !== null && backupReportIn(evidence)?.isRestoreRequired === true
  } catch (error) {
    if (error instanceof ClientError) return false
    throw error
  }
}

/** Call it for a topic whose metadata has LEADER_NOT_AVAILABLE, which such a cluster returns so that clients retry. */
export async function throwIfRestoreRequired(client: KafkaClient, topic: string): Promise<void> {
  if (!(await isRestoreRequired(client))) return
  throw new BrokerError(
    ErrorCode.LEADER_NOT_AVAILABLE,
    `The cluster waits for a restore (kavka.restore.required), so topic ${topic} is unavailable. Run \`kavka restore --from URL\``,
  )
}
