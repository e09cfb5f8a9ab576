/**
 * Executes the fault plan, skipping faults that would destroy the last intact replica, and heals everything at the end.
 */
import type { NodeId } from '@kavka/protocol'
import type { Admin } from '../clients/admin.ts'
import type { Cluster } from '../cluster.ts'
import { restoreStore, wipe } from '../node/lost-data.ts'
import { AdminFaults } from './admin-faults.ts'
import { DiskFaults } from './disk-faults.ts'
import { NetworkFaults } from './network-faults.ts'
import { ProcessFaults } from './process-faults.ts'
import { WrongClocks } from './wrong-clocks.ts'
import { setClockRate } from '../node/machine.ts'
import { dieBeforeItTells } from './commit-untold.ts'
import { killAtStep } from './coordinator-dies.ts'
import { DiskDamage } from './disk-damage.ts'
import { electWhoIsBehind } from './elect-behind.ts'
import type { PlannedFault } from './fault-plan.ts'
import { electUnheard } from './leader-hears-late.ts'
import { moveGroupCoordinator } from './group-coordinator-moves.ts'
import { loseBySuccessor } from './lost-by-successor.ts'
import { forgetWhileDown } from './forget-while-down.ts'
import { failReads } from './read-errors.ts'
import { recreateWhileDown } from './recreate-while-down.ts'
import { reassign } from './reassign.ts'
import type { BothSides } from './replaced-in-silence.ts'
import { overload } from './overload.ts'
import { overtakeProposal } from './overtaken-proposal.ts'
import { handOverUnderLoad } from './planned-handover.ts'
import { rotBeforeElection } from './rot-before-election.ts'
import { sickenNode } from './sick-node.ts'
import { silenceHost } from './silent-host.ts'
import { stealFromOriginals } from './steal-from-originals.ts'
import { leaveTailBehind } from './successor-lacks-tail.ts'

export class FaultInjector {
  readonly #cluster: Cluster
  readonly #clocks: WrongClocks
  readonly #admin: Admin
  readonly #bothSides: BothSides
  readonly #damage: DiskDamage
  readonly #processes: ProcessFaults
  readonly #disks: DiskFaults
  readonly #network: NetworkFaults
  readonly #adminFaults: AdminFaults
  /** A fault with several steps checks this before each destructive step. */
  readonly #mayStrike = (): boolean => !this.#cluster.isHealing && !this.#damage.mustBeQuiet
  readonly #lifts = new Set<() => void>()

  /** The number of planned faults executed so far, including those that found no target. */
  injected = 0

  constructor(cluster: Cluster, admin: Admin, bothSides: BothSides) {
    this.#cluster = cluster
    this.#clocks = new WrongClocks(cluster)
    this.#bothSides = bothSides
    this.#admin = admin
    this.#damage = new DiskDamage(cluster)
    this.#processes = new ProcessFaults(cluster, this.#mayStrike)
    this.#disks = new DiskFaults(cluster)
    this.#network = new NetworkFaults(cluster, bothSides)
    this.#adminFaults = new AdminFaults(cluster, admin)
  }

  schedule(plan: readonly PlannedFault[]): void {
    for (const fault of plan) {
      this.#cluster.world.scheduler.after(Math.max(0, fault.atMs - this.#cluster.world.nowMs), () => {
        if (!this.#cluster.isHealing && this.#cluster.world.nowMs >= this.#cluster.undisturbedUntilMs)
          this.#inject(fault)
      })
    }
  }

  /** True while a disk is missing data. No other data may be lost during that time. */
  get mustBeQuiet(): boolean {
    return this.#damage.mustBeQuiet
  }

  /** Removes all faults. The nodes in `downFor` stay down for longer. */
  heal(downFor: readonly NodeId[]): void {
    const cluster = this.#cluster
    cluster.isHealing = true
    cluster.network.isFaulty = false
    cluster.network.heal()
    this.#clocks.heal()
    for (const lift of [...this.#lifts]) lift()
    for (const id of cluster.nodeIds) {
      cluster.machine(id).crashIn = null
      cluster.machine(id).diesAtMark = null
      cluster.network.machineUp(id)
      cluster.node(id)?.process.resume()
      setClockRate(cluster.machine(id), 1)
      restoreStore(cluster.machine(id))
      if (downFor.includes(id)) cluster.processes.kill(id, 'kill')
      else if (cluster.machine(id).isBroken) {
        wipe(cluster, id)
        cluster.processes.start(id)
      } else cluster.processes.start(id)
    }
  }

  #inject(fault: PlannedFault): void {
    const { world, nodeIds } = this.#cluster
    const id = nodeIds[Math.floor(fault.dice[0]! * nodeIds.length)]!
    const other = nodeIds[Math.floor(fault.dice[1]! * nodeIds.length)]!
    if ((this.#damage.mustBeQuiet || world.nowMs < this.#cluster.quietUntilMs) && isDestructive(fault)) return
    this.injected++
    world.note(`fault ${fault.kind} ${id} ${other}`)
    this.#perform(fault, id, other)
  }

  #perform(fault: PlannedFault, id: NodeId, other: NodeId): void {
    switch (fault.kind) {
      case 'kill':
        return this.#processes.down(id, 'kill', fault.durationMs)
      case 'power-loss':
        return this.#processes.down(id, 'power', fault.durationMs)
      case 'kill-all':
        return this.#processes.all('kill', fault)
      case 'power-loss-of-all':
        return this.#processes.all('power', fault)
      case 'roll-kills':
        return this.#processes.roll(fault)
      case 'crash-in-operation':
        return this.#processes.crashInOperation(id, fault)
      case 'pause':
        return this.#processes.pause(id, fault.durationMs)
      case 'clean-restart':
        return this.#processes.cleanRestart(id, fault)
      case 'clock':
        return this.#clocks.jump(id, fault)
      case 'clock-rate':
        return this.#processes.clockRate(id, fault)
      case 'wipe':
        return this.#damage.wipe(id, fault)
      case 'corrupt-journal':
        return this.#damage.journal(id, fault)
      case 'copied-partitions':
        return this.#damage.copiedPartitions(id)
      case 'bit-flip':
        return this.#damage.bitFlip(id, fault)
      case 'rot':
        return this.#damage.rot(id, fault)
      case 'lost-writes':
        return this.#damage.lostWrites(id, fault)
      case 'stale-sector':
        return this.#damage.staleSector(id, fault)
      case 'misdirected-write':
        return this.#damage.misdirectedWrite(id, fault)
      case 'file-damage':
        return this.#damage.fileBesideTheLog(id, fault)
      case 'store-damage':
        return this.#damage.store(id, fault)
      case 'read-error':
        return this.#liftWhenHealing(failReads(this.#cluster, this.#admin, this.#mayStrike, id, fault))
      case 'slow-disk':
        return this.#liftAfter(fault.durationMs, this.#disks.slowDisk(id, fault))
      case 'write-error':
        return this.#liftWhenHealing(this.#disks.fileFault(id, 'write', 'EIO'))
      case 'disk-full':
        return this.#liftWhenHealing(this.#disks.fileFault(id, 'write', 'ENOSPC'))
      // An index is synced together with its log and other files, so this fault makes one of several concurrent syncs
      // fail.
      case 'sync-error':
        return this.#liftWhenHealing(
          this.#disks.fileFault(id, 'sync', 'EIO', fault.dice[2]! < 0.4 ? '.index' : '/data/'),
        )
      case 'elect-who-is-behind':
        return void electWhoIsBehind(this.#cluster, this.#admin, this.#mayStrike, fault)
      case 'store-failure':
        return this.#disks.storeFailure(id)
      case 'cut-one-way':
        return this.#network.block([[id, other]], 'cut', fault.durationMs, 'link cut one way')
      case 'clog':
        return this.#network.block(
          [
            [id, other],
            [other, id],
          ],
          'clogged',
          fault.durationMs,
          'link clogged',
        )
      case 'isolate':
        return this.#network.isolate(id, fault)
      case 'isolate-leader':
        return this.#network.isolate(this.#cluster.activeController?.id ?? id, fault)
      case 'silent-host':
        return void silenceHost(this.#cluster, fault, this.injected === 1)
      case 'overload':
        return this.#liftAfter(fault.durationMs, overload(this.#cluster, fault))
      case 'sick-node': {
        const { durationMs, cure } = sickenNode(this.#cluster, fault, this.injected === 1)
        return this.#liftAfter(durationMs, cure)
      }
      case 'split':
        return this.#network.split(fault)
      case 'reset':
        return this.#network.reset(id, other)
      case 'overtaken-proposal':
        return overtakeProposal(this.#cluster, this.#mayStrike, fault)
      case 'replaced-in-silence':
        return this.#network.replaceInSilence(fault)
      case 'rot-before-election':
        return rotBeforeElection(this.#cluster, this.#damage, fault)
      case 'lost-by-successor':
        return loseBySuccessor(this.#cluster, this.#mayStrike, fault)
      case 'successor-lacks-tail':
        return void leaveTailBehind(this.#cluster, this.#admin, this.#mayStrike, fault)
      case 'planned-handover': {
        const restart = (leader: NodeId): void => {
          if (this.#mayStrike()) this.#processes.cleanRestart(leader, fault)
        }
        return void handOverUnderLoad(this.#cluster, this.#admin, restart, fault)
      }
      case 'commit-untold':
        return void dieBeforeItTells(this.#cluster, this.#mayStrike, fault)
      case 'leader-hears-late':
        return void electUnheard(this.#cluster, this.#mayStrike, fault)
      case 'recreate-while-down':
        return void recreateWhileDown(this.#cluster, this.#bothSides.outside, this.#mayStrike, fault)
      case 'forget-while-down':
        return void forgetWhileDown(this.#cluster, this.#admin, id, fault)
      case 'coordinator-dies':
        return killAtStep(this.#cluster, this.#mayStrike, fault)
      case 'group-coordinator-moves':
        return moveGroupCoordinator(this.#cluster, this.#mayStrike, fault)
      case 'markers-lost':
        return this.#liftAfter(fault.durationMs, this.#network.loseMarkers(fault))
      case 'reassign':
        return void reassign(this.#cluster, this.#admin, fault)
      case 'cancel-reassignment':
        return void reassign(this.#cluster, this.#admin, fault)
      case 'steal-from-originals':
        return void stealFromOriginals(this.#cluster, this.#bothSides.outside, this.#mayStrike, fault)
      default:
        return void this.#adminFaults.administer(fault)
    }
  }

  #liftWhenHealing(lift: (() => void) | null): void {
    if (lift !== null) this.#lifts.add(lift)
  }

  #liftAfter(durationMs: number, lift: (() => void) | null): void {
    if (lift === null) return
    const once = (): void => {
      if (this.#lifts.delete(once)) lift()
    }
    this.#lifts.add(once)
    this.#cluster.world.scheduler.after(durationMs, once)
  }
}

function isDestructive({ kind }: PlannedFault): boolean {
  return [
    'kill',
    'power-loss',
    'power-loss-of-all',
    'kill-all',
    'roll-kills',
    'crash-in-operation',
    'overtaken-proposal',
    'replaced-in-silence',
    'steal-from-originals',
    'elect-who-is-behind',
    'lost-by-successor',
    'rot-before-election',
    'successor-lacks-tail',
    'leader-hears-late',
    'planned-handover',
    'commit-untold',
    'recreate-while-down',
    'forget-while-down',
    'wipe',
    'bit-flip',
    'corrupt-journal',
    'copied-partitions',
    'rot',
    'write-error',
    'sync-error',
    'disk-full',
    'store-failure',
    'isolate',
    'isolate-leader',
    'silent-host',
    'sick-node',
    'split',
    'cut-one-way',
    'clog',
    'pause',
    'clean-restart',
    'lost-writes',
    'stale-sector',
    'misdirected-write',
    'read-error',
    'store-damage',
    'slow-disk',
    'clock-rate',
    'file-damage',
  ].includes(kind)
}
