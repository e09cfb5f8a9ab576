/**
 * A node's interface to everything outside its own memory. `machineWorld` is the real implementation. Simulations and
 * test clusters run the same node code with their own implementations.
 */
import type {
  BucketSettings,
  FileSystem,
  KeyValueStore,
  Logger,
  Metrics,
  ObjectStore,
  Random,
  Scheduler,
} from '@kavka/kernel'
import type { BatchWorkers, CleaningRunner, LockFile, MountPointOf, Processes } from '@kavka/storage'
import type { Net } from '@kavka/network'
import type { TransportFactory } from './node-transport.ts'

export interface World {
  /** The clock for timeouts between nodes and with clients. */
  readonly scheduler: Scheduler
  /** The clock for retention and for offset and session expiry. Same as `scheduler`, unless a test advances it. */
  readonly calendar: Scheduler
  /** True if all nodes of the cluster read the same clocks, so that they need not compare them. */
  readonly isClockShared?: boolean
  readonly random: Random
  /**
   * The controller's source of randomness for IDs and replica placement. Defaults to `random`. A separate random
   * sequence keeps these choices independent of the number of backoffs that occurred.
   */
  readonly controllerRandom?: Random
  readonly fs: FileSystem
  /** Opens the metadata log's store in this directory. Rejects if it is corrupt. Only a node passes a logger. */
  openStore(directory: string, logger?: Logger): Promise<KeyValueStore>
  /** Returns a client of the bucket, which the caller closes. Opening performs no I/O and cannot fail. */
  openObjectStore(settings: BucketSettings): ObjectStore
  /** Detects other processes that may hold a directory. */
  readonly processes: Processes
  readonly lockFile: LockFile
  readonly mountPointOf: MountPointOf
  /** A directory apart from the data, in which the node remembers its disks. Absent or null if there is none. */
  readonly stateDirectory?: string | null
  /**
   * Runs log compaction. If absent, compaction runs on the event loop in small steps. A worker thread can access only
   * the real file system.
   */
  readonly createCleaningRunner?: (inline: CleaningRunner) => CleaningRunner
  /** Decompresses, validates and recompresses large batches. If absent, that runs in a later event-loop tick. */
  readonly createBatchWorkers?: (logger: Logger) => BatchWorkers
  readonly net: Net
  /** Creates the transport to the other nodes. */
  readonly createTransport: TransportFactory
  readonly process: ProcessFacts
}

/** Properties of the node's process. */
export interface ProcessFacts {
  /** `ulimit -n`, or Infinity if unlimited. */
  readonly descriptorsMax: number
  /** The JavaScript heap limit. */
  readonly heapBytesMax: number
  /** The part of the heap limit that is available for long-lived objects. */
  readonly lastingHeapBytesMax: number
  /** The CPU time that the process has used. Absent if it has no process of its own. */
  cpuMs?(): number
  /** The total time in which the event loop was not waiting for events. Absent like `cpuMs`. */
  loopActiveMs?(): number
  /** Registers the process-wide metrics. */
  describe(metrics: Metrics): void
}
