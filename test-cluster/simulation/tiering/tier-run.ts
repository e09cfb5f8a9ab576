/** The parts of a run with tiered storage: the faults of the bucket, two clients, and the last checks. */
import { Client } from '../clients/client.ts'
import type { Cluster } from '../cluster.ts'
import { HistoryReader } from './history-reader.ts'
import { startObjectLosses } from './object-losses.ts'
import { startStoreFaults } from './store-faults.ts'
import { runTierAdmin } from './tier-admin.ts'
import type { TierLoad } from './tier-load.ts'
import { startUnmounts } from './unmounts.ts'

const ADMIN_ADDRESS = 96
const READER_ADDRESS = 97
const FINISH_MS_MAX = 60_000
const POLL_MS = 250

export class TierRun {
  readonly #load: TierLoad
  readonly #cluster: Cluster
  readonly #admin: Client
  readonly #reader: HistoryReader | null
  /** Ends the faults of the bucket. */
  readonly heal: () => void

  /** `topics` are the names that may be tiered. */
  constructor(load: TierLoad, topics: readonly string[], cluster: Cluster) {
    this.#load = load
    this.#cluster = cluster
    this.#admin = new Client('tier-admin', ADMIN_ADDRESS, cluster)
    const { tierHistory } = cluster
    this.#reader = tierHistory && new HistoryReader(new Client('history', READER_ADDRESS, cluster), tierHistory)
    const ends = [startStoreFaults(load, cluster.world)]
    // A restore point that uses a lost object stays damaged, and the operator's ledger cannot excuse failed reads.
    if (load.losesObjects === true && tierHistory !== null && cluster.swarm.backup === null)
      ends.push(startObjectLosses(cluster))
    // The operator can restore metadata from before the bucket had an ID.
    if (cluster.swarm.operator === null) ends.push(startUnmounts(cluster))
    this.heal = () => ends.forEach((end) => end())
    if (cluster.swarm.backup?.hasTiers === false) return
    void runTierAdmin(this.#admin, load, topics)
    void this.#reader?.sample()
  }

  /**
   * B8: in a healthy cluster, the uploads catch up, obsolete objects are deleted, and the history can be read. The time
   * counts from the last upload, because a backlog can have any size, and each upload makes a manifest obsolete.
   */
  async judgeAtTheEnd(): Promise<void> {
    const { world, bucket } = this.#cluster
    const hasStaleListings = this.#load.storeFaults.some(({ staleListingMs }) => staleListingMs !== undefined)
    const problem = (): string | null =>
      this.#reader?.unread ?? bucket.pendingUpload() ?? bucket.pendingDeletion(hasStaleListings)
    void this.#reader?.readAll()
    const healedMs = world.nowMs
    while (problem() !== null && world.nowMs < Math.max(healedMs, bucket.lastUploadMs) + FINISH_MS_MAX)
      await this.#admin.process.sleep(POLL_MS)
    world.judge('B8 TieringCatchesUp', problem() === null, () => ({ problem: problem() }))
  }
}
