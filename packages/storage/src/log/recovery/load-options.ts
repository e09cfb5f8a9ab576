/** Options for loading or creating a log. */
import type { FileSystem, Logger } from '@kavka/kernel'
import type { OpenFiles } from '../../files/open-files.ts'
import type { ProducerLimit } from '../producers/producer-state.ts'
import type { Segment, SegmentOptions } from '../segment/segment.ts'
import type { ReadAhead } from './read-ahead.ts'
import type { LogCheckpoints } from '../../files/log-checkpoints.ts'
import type { DeletionGate } from '../deletion/deletion-gate.ts'
import type { LogIdentity } from '../deletion/set-aside.ts'

export interface NewLogOptions {
  readonly directory: string
  /** For messages. */
  readonly partition: string
  readonly indexIntervalBytes: number
}

/** `killed`: the process ended uncleanly, but the host has not rebooted. `unclean`: the host may have lost power. */
export type Shutdown = 'clean' | 'killed' | 'unclean'

export interface LoadOptions extends NewLogOptions, LogIdentity, LogCheckpoints {
  readonly shutdown: Shutdown
  /** False if `leader-epoch-checkpoint` may lag behind retention, as after a crash of release 0.3.0 or of Kafka. */
  readonly isEpochStartCurrent: boolean
  /** True if `log-start-offset-checkpoint` was corrupt, unreadable or removed. */
  readonly isLogStartLost: boolean
  /** Set if the log may lack records of a corrupt journal. The log had reached at least this offset. */
  readonly incompleteEndOffset: number | null
}

export interface LoadPorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly logger: Logger
  readonly gate: DeletionGate
  readonly segment: (options: SegmentOptions) => Segment
  readonly readAhead: ReadAhead
  readonly producerLimit: ProducerLimit
}
