/** The parts of a run with a backup: the checks of each point, three clients, and the restores. */
import { isInternalTopic } from '@kavka/protocol'
import { Client } from '../clients/client.ts'
import type { Cluster } from '../cluster.ts'
import { pickFrom, pickIfAny } from '../operator/operator-load.ts'
import { COPY_PREFIX } from './backup-load.ts'
import type { BackupLoad } from './backup-load.ts'
import { restoreCluster } from './cluster-restore.ts'
import type { Disaster } from './cluster-restore.ts'
import { KeyedWriter } from './keyed-writer.ts'
import { PointChecks } from './point-checks.ts'
import type { JudgePoint } from './point-history.ts'
import { withOutcomes } from './record-history.ts'
import { KEEP_RECORDS, RestoreClient } from './restore-client.ts'
import type { MayLoseMarkers, StoredPoint } from './stored-point.ts'
import { ChainWriter } from './chain-writer.ts'
import { judgeCarried } from './point-history.ts'

const CHAIN_ADDRESS = 93
const WRITER_ADDRESS = 94
const RESTORER_ADDRESS = 95
const TOPIC_RESTORES_MAX = 2
/** Each hold of a restore that has failed to start delays the expiry by a minute. */
const FINISH_MS_MAX = 240_000
const POLL_MS = 250
/** The operator's ledger recognizes its topics by this setting. */
const NO_LINEAGE = { name: 'max.message.bytes', value: '2000000' }

export class BackupRun {
  readonly #load: BackupLoad
  readonly #cluster: Cluster
  readonly #checks: PointChecks
  readonly #client: Client
  readonly #restorer: RestoreClient
  /** By sequence number, including the expired ones. */
  readonly #points = new Map<number, StoredPoint & { readonly publishedMs: number }>()
  #disaster: (Disaster & { readonly rank: number }) | null = null
  #isRestoring = false

  constructor(load: BackupLoad, cluster: Cluster, judge: JudgePoint, mayLoseMarkers?: MayLoseMarkers) {
    this.#load = load
    this.#cluster = cluster
    this.#checks = new PointChecks(cluster, mayLoseMarkers)
    this.#client = new Client('restorer', RESTORER_ADDRESS, cluster)
    this.#restorer = new RestoreClient(this.#client)
    const writer = new KeyedWriter(new Client('keyed-writer', WRITER_ADDRESS, cluster))
    const chain = new ChainWriter(new Client('chain-writer', CHAIN_ADDRESS, cluster))
    this.#checks.onPublished = (point) => {
      if (cluster.bucket.isRewound) return
      this.#points.set(point.sequence, { ...point, publishedMs: cluster.world.nowMs })
      judge(point, this.#beganMs(point))
      writer.judge(point, this.#beganMs(point))
      chain.judge(point)
      judgeCarried(cluster.world, point, this.#points.values())
      this.#considerDisaster(point)
    }
    if (!load.isLossless) return
    void writer.run(load.pauseMsMax)
    void chain.run(load.pauseMsMax / 2, () => cluster.isHealing)
    void this.#restoreTopics()
  }

  /** B14: in a healthy cluster, the restores complete, a new point appears, and the earlier points leave the bucket. */
  async judgeAtTheEnd(): Promise<void> {
    const { world, swarm, bucket } = this.#cluster
    const checks = this.#checks
    const hasStaleListings = swarm.tiering!.storeFaults.some(({ staleListingMs }) => staleListingMs !== undefined)
    const wanted = checks.backup?.nextSequence ?? 1
    const problem = (): string | undefined => {
      if (this.#isRestoring) return this.#restorer.problem
      if ([...bucket.image.restores.byId.values()].some(({ state }) => state !== 'complete')) return 'a restore runs'
      if ((checks.published.at(-1)?.sequence ?? 0) < wanted) return `point ${wanted} is not published`
      const { firstSequence } = checks.backup!
      return firstSequence < wanted ? `point ${firstSequence} does not expire` : checks.leftover(hasStaleListings)
    }
    const untilMs = world.nowMs + FINISH_MS_MAX
    while (problem() !== undefined && world.nowMs < untilMs) await this.#client.process.sleep(POLL_MS)
    world.judge('B14 BackupCatchesUp', problem() === undefined, () => ({
      problem: problem(),
      reported: [...this.#cluster.nodes()].flatMap(({ backup }) => backup?.status().problems ?? []),
    }))
  }

  /** Call it when the cluster's world has stopped. */
  async restoreCluster(): Promise<void> {
    if (this.#disaster !== null && this.#cluster.world.violation === null)
      await restoreCluster(this.#cluster, this.#disaster)
  }

  /** With wrong clocks, only the order of the points tells the time. A runner publishes a point before the next. */
  #beganMs({ timeMs, sequence }: StoredPoint): number {
    const { world, swarm } = this.#cluster
    const hasWrongClocks = swarm.operator === null && swarm.faultKinds.some((kind) => kind.startsWith('clock'))
    if (hasWrongClocks) return this.#points.get(sequence - 1)?.publishedMs ?? 0
    return timeMs - 1 - (world.scheduler.wallMs() - world.nowMs)
  }

  /** Chooses a random point, and prefers one with an open transaction. */
  #considerDisaster(point: StoredPoint): void {
    const { world } = this.#cluster
    const isOpen = point.logs.some(({ batches }) => withOutcomes(batches).some(([, outcome]) => outcome === 'open'))
    if (isOpen) world.probes.hit('point has an open transaction')
    const rank = this.#client.random.unit() + Number(isOpen)
    if (this.#load.restoredNodeCount === 0 || rank < (this.#disaster?.rank ?? 0)) return
    this.#disaster = { point, rank, objects: new Map(world.bucket.keys().map((key) => [key, world.bucket.peek(key)!])) }
  }

  async #restoreTopics(): Promise<void> {
    const { process, random } = this.#client
    for (let count = 0; count < TOPIC_RESTORES_MAX;) {
      await process.sleep(2_000 + 20 * this.#load.pauseMsMax * random.unit())
      if (this.#cluster.isHealing) return
      if (this.#anyTopic() === undefined) continue
      this.#isRestoring = true
      await this.#restoreTopic(COPY_PREFIX + count++)
      this.#isRestoring = false
    }
  }

  #anyTopic(): string | undefined {
    const logs = this.#checks.published.at(-1)?.logs ?? []
    return pickIfAny(
      this.#client.random,
      logs.filter(({ topic }) => !isInternalTopic(topic)),
    )?.topic
  }

  /** The metadata tells which of the attempts has taken effect. */
  async #restoreTopic(newName: string): Promise<void> {
    const { bucket, world } = this.#cluster
    const offsetGap = pickFrom(this.#client.random, [0, 2, 1_000])
    const request = this.#restorer.newRequest({ configs: [...KEEP_RECORDS, NO_LINEAGE], offsetGap })
    while (!bucket.image.topics.byName.has(newName))
      await this.#restorer.begin({ ...request, topics: [{ name: this.#anyTopic() ?? '', newName }] })
    const { restores, topics } = bucket.image
    const { sourceTopicId } = restores.topics.get(topics.byName.get(newName)!.id)!
    const { logs } = this.#points.get(restores.byId.get(request.restoreId!)!.sequence)!
    for (const log of logs) if (log.topicId === sourceTopicId) await this.#restorer.judgeLog(log, newName)
    world.probes.hit('topic restored from a point')
  }
}
