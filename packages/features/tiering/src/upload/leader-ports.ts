/** What the work of a partition's leader needs from its broker. */
import type { Clock, Logger, Random, TopicConfig } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import type { PartitionView } from '@kavka/replication'
import type { BucketGuard, TierError } from '../bucket/bucket.ts'
import type { Transfers } from '../bucket/transfer-limits.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'
import type { TierChange } from './tier-commits.ts'

/** `local`: the local log could not be read. */
export type StepError = TierError | { readonly kind: 'local'; readonly message: string }

export interface LeaderPorts {
  readonly clusterId: string
  readonly view: PartitionView
  readonly stored: StoredPartition
  readonly identity: BucketGuard
  readonly uploads: Transfers
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly config: () => TopicConfig
  readonly taskIntervalMs: () => number
  readonly state: () => TierPartition | null
  /** The topic was restored from the trash with this tier. */
  readonly isFromTrash: boolean
  /** A restore still copies objects of the first manifest, so none of them may expire or be deleted. */
  readonly isInheriting: () => boolean
  /** Restore points use earlier manifests. The backup deletes the obsolete objects when those points expire. */
  readonly hasBackup: () => boolean
  /** False for ever once this leader epoch or the tier has ended. */
  readonly isLeading: () => boolean
  readonly confirmLeadership: () => Promise<boolean>
  /** Repeats the request until the metadata shows its result. Returns false if the leadership ends first. */
  readonly commit: (change: TierChange) => Promise<boolean>
}
