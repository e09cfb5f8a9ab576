/** Finds corruption in records that nobody reads, while other replicas still have them. */
import type { FileSystem } from '@kavka/kernel'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { LogDirectoryStore } from '../log-directory-store.ts'
import type { PartitionLogs } from '../partition-logs.ts'
import { DirectoryScrubber } from './directory-scrubber.ts'
import type { ScrubberDependencies, ScrubStatus } from './directory-scrubber.ts'
import { ReplicaChecks } from './replica-checks.ts'
import type { CheckRequest, ReplicaVerdict } from './replica-checks.ts'

export class Scrubber {
  readonly #directories: readonly DirectoryScrubber[]
  readonly #logs: PartitionLogs
  readonly #checks: ReplicaChecks

  constructor(stores: readonly LogDirectoryStore[], logs: PartitionLogs, fs: FileSystem, deps: ScrubberDependencies) {
    this.#directories = stores.map((store) => new DirectoryScrubber(store, fs, deps))
    this.#logs = logs
    this.#checks = new ReplicaChecks(deps)
  }

  get statuses(): ScrubStatus[] {
    return this.#directories.map(({ status }) => status)
  }

  /** Starts the schedule. Further calls have no effect. */
  start(): void {
    for (const directory of this.#directories) directory.start()
  }

  /** Starts a full pass in every log directory, even if the schedule is disabled. */
  scrubNow(bytesPerSecond: number | null): void {
    for (const directory of this.#directories) directory.scrubNow(bytesPerSecond)
  }

  /** See `LogRepairer`. `partition` has the form `topic-partition`. */
  skipUnreadable(partition: string): boolean {
    return this.#logs.all().some(({ log }) => log.name === partition && log.repair.skipUnreadable())
  }

  /** Verifies one replica. Repeat the call while it returns `running`. */
  verify(replica: TopicPartition & { readonly topicId: Uuid }, request: CheckRequest): ReplicaVerdict {
    const held = this.#logs.get(replica)
    if (held?.log.topicId !== replica.topicId || held.store.directory.state === 'offline') return 'offline'
    return this.#checks.poll(held.log, request)
  }

  async stop(): Promise<void> {
    this.#checks.stop()
    await Promise.all(this.#directories.map((directory) => directory.stop()))
  }
}
