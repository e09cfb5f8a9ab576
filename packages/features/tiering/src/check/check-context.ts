import type { CheckBucketResponse, Uuid } from '@kavka/protocol'
import type { Outcome } from '../bucket/bucket.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { TieringContext } from '../tiering-context.ts'

export interface CheckContext extends Pick<TieringContext, 'bucket' | 'downloads' | 'image' | 'clusterId'> {
  readonly verify: boolean
  readonly deleteOrphans: boolean
  /** Waits until the image has everything that was committed before the call. */
  readonly catchUp: () => Outcome<void>
  /** The manifest in the backup's oldest point, or null if it is unknown. */
  readonly oldestManifest: (tierId: Uuid, partition: number) => Promise<Attempt | null>
  /** True when the response is due. */
  readonly isDue: () => boolean
  readonly found: Findings
}

/** The content of one response. */
export interface Findings {
  partitions: number
  inheritedPartitions: number
  objects: number
  sizeBytes: number
  readonly faults: Fault[]
  readonly orphans: CheckBucketResponse['orphans'][number][]
  readonly unknown: CheckBucketResponse['unknown'][number][]
}

export type Fault = CheckBucketResponse['faults'][number]

/** An object that cannot be read, and the offsets that depend on it. */
export interface LostObject {
  /** Relative to the partition's prefix. */
  readonly name: string
  readonly problem: 'missing' | 'corrupt'
  readonly content: 'records' | 'aborted' | 'producers' | 'page' | 'manifest'
  readonly startOffset: number
  readonly endOffset: number
}
