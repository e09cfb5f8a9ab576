/**
 * A run with the operator profile. The nodes have their default settings, clients write and read all the time, and an
 * operator takes the planned steps. The run is judged only from outside: by the clients' histories and the disks.
 */
import { seededRandom } from '@kavka/kernel'
import { BackupRun } from '../backup/backup-run.ts'
import { byLedger } from '../backup/point-history.ts'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from '../faults/fault-plan.ts'
import { TierRun } from '../tiering/tier-run.ts'
import { flip, flipAndCrash, flipAndShrink, loseSegment, replaceDisk } from './disk-steps.ts'
import { powerFailureWithIdleTopic, uncleanElection } from './election-steps.ts'
import { judgeAtTheEnd } from './final-checks.ts'
import { rebuildFailedDisk, removeLostBroker } from './hardware-steps.ts'
import { extendVoterList, formatAgain, olderMetadata, quorumRecover, replaceHost } from './metadata-steps.ts'
import { mountUnderNode, startWithoutDisk, unmountUnderNode } from './mount-steps.ts'
import { crashAll, lateMetadata, nodeAway, nodeBack } from './node-steps.ts'
import type { OperatorLoad, OperatorStep } from './operator-load.ts'
import { changeReplication, decommission, drain, moveBetweenDisks, moveReplica, rebalance } from './placement-steps.ts'
import { Reader } from './reader.ts'
import { Scene, TOPIC_NAMES } from './scene.ts'
import type { Step } from './scene.ts'
import { exhaustDisks } from './space-steps.ts'
import {
  create,
  deleteAndRestore,
  deleteAny,
  fillDisk,
  purge,
  purgeAfterMove,
  recreate,
  recreateUnheard,
  restore,
  trim,
} from './topic-steps.ts'
import { TransactionalWriter } from './transactional-writer.ts'
import { runWriter } from './writers.ts'

const steps: Readonly<Record<OperatorStep, Step>> = {
  delete: deleteAny,
  'delete-and-restore': deleteAndRestore,
  restore,
  recreate,
  'purge-after-move': purgeAfterMove,
  'recreate-unheard': recreateUnheard,
  purge,
  trim,
  'fill-disk': fillDisk,
  'exhaust-disks': exhaustDisks,
  'node-away': nodeAway,
  'node-back': nodeBack,
  'late-metadata': lateMetadata,
  'crash-all': crashAll,
  'unclean-election': uncleanElection,
  'power-failure-with-idle-topic': powerFailureWithIdleTopic,
  rebalance,
  decommission,
  drain,
  'change-replication': changeReplication,
  'move-replica': moveReplica,
  'move-between-disks': moveBetweenDisks,
  'rebuild-failed-disk': rebuildFailedDisk,
  'remove-lost-broker': removeLostBroker,
  'replace-disk': replaceDisk,
  flip,
  'flip-and-crash': flipAndCrash,
  'lose-segment': loseSegment,
  'flip-and-shrink': flipAndShrink,
  'replace-host': replaceHost,
  'quorum-recover': quorumRecover,
  'format-again': formatAgain,
  'older-metadata': olderMetadata,
  'extend-voter-list': extendVoterList,
  'unmount-under-node': unmountUnderNode,
  'mount-under-node': mountUnderNode,
  'start-without-disk': startWithoutDisk,
}

/** The other invariants rely on observers inside the nodes, and on a metadata log that is never replaced. */
const JUDGED = /^([BDF]\d|L1 Cluster|L6)/
const RUN_MS_MAX = 1_800_000

export class OperatorRun {
  readonly #scene: Scene
  #backup: BackupRun | null = null
  stepsTaken = 0

  constructor(load: OperatorLoad, cluster: Cluster) {
    cluster.world.applies = (predicate) => JUDGED.test(predicate)
    this.#scene = new Scene(load, cluster)
  }

  get acknowledged(): number {
    return [...this.#scene.ledger.acks()].length
  }

  async play(plan: readonly PlannedFault<OperatorStep>[]): Promise<void> {
    const { world, commands } = this.#scene
    const release = commands.captureNotes()
    try {
      let isOver = false
      void this.#operate(plan).then(() => (isOver = true))
      const isInTime = await world.run(() => isOver, RUN_MS_MAX)
      world.judge('L1 ClusterHeals', isInTime, { problem: 'the operator never finished' })
      await this.#backup?.restoreCluster()
    } finally {
      release()
    }
  }

  async #operate(plan: readonly PlannedFault<OperatorStep>[]): Promise<void> {
    const scene = this.#scene
    const { world, ledger, copies, hosts, cluster } = scene
    world.judge('L1 ClusterComesUp', await scene.heal(), () => ({ problem: hosts.problem() }))
    this.#backup =
      cluster.swarm.backup &&
      new BackupRun(
        cluster.swarm.backup,
        cluster,
        byLedger(scene),
        (id, partition) => scene.ledger.lineageOf(id, scene.image)?.tailLostMs.has(partition) === true,
      )
    for (const name of TOPIC_NAMES.slice(0, 2)) await create(scene, name)
    const reader = new Reader(scene, 101)
    const pipeline = new TransactionalWriter(scene, 'pipeline', 102, true)
    void reader.run()
    void pipeline.run()
    void new TransactionalWriter(scene, 'transactional', 103, false).run()
    void runWriter(scene, 'busy-writer', 104, 250)
    void runWriter(scene, 'idle-writer', 105, 2_500)
    const tiers = cluster.swarm.tiering && new TierRun(cluster.swarm.tiering, TOPIC_NAMES, cluster)
    await scene.sleep(3_000)
    for (const { kind, dice, durationMs } of plan) {
      // Older metadata voids too much of the ledger for further steps.
      if (ledger.isMetadataRewound) break
      world.note(`step ${kind}`)
      this.stepsTaken++
      await steps[kind](scene, seededRandom(dice[0]! * 2 ** 32))
      await scene.sleep(durationMs)
      copies.audit()
      if (hosts.problem() === null) hosts.suspects.clear()
    }
    if (ledger.isMetadataRewound) return
    cluster.isHealing = tiers !== null
    tiers?.heal()
    await judgeAtTheEnd(scene, reader, pipeline)
    await this.#backup?.judgeAtTheEnd()
    await tiers?.judgeAtTheEnd()
  }
}
