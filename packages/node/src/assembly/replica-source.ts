import { BrokerError } from '@kavka/client'
import type { PartitionSource } from '@kavka/client'
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'

export interface LedPartition {
  readonly topicPartition: TopicPartition
  /** A read fails if the partition has another topic ID or leader epoch. Null and -1 disable these checks. */
  readonly topicId: Uuid | null
  readonly currentLeaderEpoch: number
}

/** Lets `readRecords` and `readBatches` read a partition that this node leads, without a request, ACLs or quotas. */
export function replicaSource(replicas: ReplicaManager, led: LedPartition, scheduler: Scheduler): PartitionSource {
  return {
    partition: led.topicPartition,
    pause: (delayMs) => sleep(scheduler, delayMs),
    fetch: async (fetchOffset, { isolation, bytesMax }) => {
      const [fetched] = await replicas.fetch({
        isolation,
        followerReads: 'refused',
        rack: '',
        bytesMin: 0,
        bytesMax,
        waitMsMax: 0,
        partitions: [{ ...led, fetchOffset, bytesMax, lastFetchedEpoch: -1 }],
      })
      const { errorCode, memory } = fetched!
      const records = Buffer.concat(fetched!.records)
      memory?.giveBack()
      if (errorCode === ErrorCode.NONE) return { ...fetched!, records }
      const view = replicas.partition(led.topicPartition)
      if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE || view === null) throw new BrokerError(errorCode)
      return { restartOffset: view.records.startOffset }
    },
  }
}
