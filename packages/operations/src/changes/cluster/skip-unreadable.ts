/** Gives up the records of a partition that no replica can read. */
import { BrokerError, nullIfFailed, throwUnlessNone } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import { clusterEvidence } from '../../admin/cluster-evidence.ts'
import type { Change } from '../change.ts'

interface Skip {
  /** Such as `orders-0`. */
  readonly partition: string
  readonly brokers: readonly number[]
}

/** The evidence is the first unreadable offset that the leader reports. The result is the brokers that skip records. */
export const skipUnreadableChange: Change<Skip, number | null, Skip, readonly number[]> = {
  async read(client, { partition }, isShown) {
    const health = isShown ? await clusterEvidence(client).catch(nullIfFailed) : null
    const logs = health?.brokers.flatMap(({ self }) => self?.corruptLogs ?? [])
    return logs?.find((one) => topicPartitionName(one) === partition)?.offset ?? null
  },

  plan: ({ partition, brokers }, offset) => ({
    summary: `Skip the unreadable records of ${partition}`,
    targets: [],
    effects: [
      {
        kind: 'erases',
        text: `Gives up the records that no replica can read${offset === null ? '' : `, from offset ${offset}`}. Their segment files are set aside.`,
      },
    ],
    unknown: [
      offset === null ? `No leader reports unreadable records in ${partition}.` : 'The number of records is unknown.',
    ],
    refusals: [],
    steps: { partition, brokers },
  }),

  async apply(client, { partition, brokers }) {
    const skipping: number[] = []
    for (const id of brokers) {
      const body = { skipUnreadable: partition }
      const response = await client.toBroker(id, 'ScrubLogs', body, { errorOf: () => ErrorCode.NONE })
      throwUnlessNone(response.errorCode, response.errorMessage)
      if (response.isSkipping) skipping.push(id)
    }
    if (skipping.length > 0) return skipping
    const message = `no running broker reports unreadable records in partition ${partition}. \`kavka cluster health\` lists such partitions`
    throw new BrokerError(ErrorCode.INVALID_REQUEST, message)
  },
}
