/**
 * Executes the fault plan, skipping faults that would destroy the last intact replica, and heals everything at the end.
 */
import type { NodeId } from '@kavka/protocol'
import type { Admin } from '../clients/admin.ts'
import { PASSING_TOPICS } from '../clients/topic-admin.ts'
import type { Cluster } from '../cluster.ts'
import { restoreStore, wipe } from '../node/lost-data.ts'
import { WrongClocks } from './wrong-clocks.ts'
import { setClockRate, STORE_FAILURE } from '../node/machine.ts'
import { dieBeforeItTells } from './commit-untold.ts'
import { killAtStep } from './coordinator-dies.ts'
import { DiskDamage } from './disk-damage.ts'
import { electWhoIsBehind } from './elect-behind.ts'
import type { PlannedFault } from './fault-plan.ts'
import { electUnheard } from './leader-hears-late.ts'
import { moveGroupCoordinator } from './group-coordinator-moves.ts'
import { loseBySuccessor } from './lost-by-successor.ts'
import { forgetWhileDown } from './forget-while-down.ts'
import { recreateWhileDown } from './recreate-while-down.ts'
import { reassign } from './reassign.ts'
import { askBothSides, replaceCoordinator, whomToReplace } from './replaced-in-silence.ts'
import type { BothSides } from './replaced-in-silence.ts'
import { overload } from './overload.ts'
import { overtakeProposal } from './overtaken-proposal.ts'
import { rotBeforeElection } from './rot-before-election.ts'
import { sickenNode } from './sick-node.ts'
import { silenceHost } from './silent-host.ts'
import { stealFromOriginals } from './steal-from-originals.ts'
import { leaveTailBehind } from './successor-lacks-tail.ts'

const DELETE_MS_MAX = 2_000
const SLOW_DISK_MS_MAX = 4_000
/** The fraction of graceful shutdowns in which the process crashes just after writing the clean shutdown marker. */
const SHARE_OF_DEATHS_AT_MARK = 0.15

export class FaultInjector {
  readonly #cluster: Cluster
  readonly #clocks: WrongClocks
  readonly #admin: Admin
  readonly #bothSides: BothSides
  readonly #damage: DiskDamage
  readonly #lifts = new Set<() => void>()

  /** The number of planned faults executed so far, including those that found no target. */
  injected = 0

  constructor(cluster: Cluster, admin: Admin, bothSides: BothSides) {
    this.#cluster = cluster
    this.#clocks = new WrongClocks(cluster)
    this.#bothSides = bothSides
    this.#admin = admin
    this.#damage = new DiskDamage(cluster)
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
        return this.#down(id, 'kill', fault.durationMs)
      case 'power-loss':
        return this.#down(id, 'power', fault.durationMs)
      case 'kill-all':
        return this.#all('kill', fault)
      case 'power-loss-of-all':
        return this.#all('power', fault)
      case 'roll-kills':
        return this.#roll(fault)
      case 'crash-in-operation':
        return this.#crashInOperation(id, fault)
      case 'pause':
        return this.#pause(id, fault.durationMs)
      case 'clean-restart':
        return this.#cleanRestart(id, fault)
      case 'clock':
        return this.#clocks.jump(id, fault)
      case 'clock-rate':
        return this.#clockRate(id, fault)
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
        return this.#readErrors(id, fault)
      case 'slow-disk':
        return this.#slowDisk(id, fault)
      case 'write-error':
        return this.#fileFault(id, 'write', 'EIO')
      case 'disk-full':
        return this.#fileFault(id, 'write', 'ENOSPC')
      // An index is synced together with its log and other files, so this fault makes one of several concurrent syncs
      // fail.
      case 'sync-error':
        return this.#fileFault(id, 'sync', 'EIO', fault.dice[2]! < 0.4 ? '.index' : '/data/')
      case 'elect-who-is-behind':
        return void electWhoIsBehind(
          this.#cluster,
          this.#admin,
          () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet,
          fault,
        )
      case 'store-failure':
        return this.#storeFailure(id)
      case 'cut-one-way':
        return this.#block([[id, other]], 'cut', fault.durationMs, 'link cut one way')
      case 'clog':
        return this.#block(
          [
            [id, other],
            [other, id],
          ],
          'clogged',
          fault.durationMs,
          'link clogged',
        )
      case 'isolate':
        return this.#isolate(id, fault)
      case 'isolate-leader':
        return this.#isolate(this.#cluster.activeController?.id ?? id, fault)
      case 'silent-host':
        return void silenceHost(this.#cluster, fault, this.injected === 1)
      case 'overload':
        return this.#liftAfter(fault.durationMs, overload(this.#cluster, fault))
      case 'sick-node': {
        const { durationMs, cure } = sickenNode(this.#cluster, fault, this.injected === 1)
        return this.#liftAfter(durationMs, cure)
      }
      case 'split':
        return this.#split(fault)
      case 'reset':
        return this.#reset(id, other)
      case 'overtaken-proposal':
        return overtakeProposal(this.#cluster, () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet, fault)
      case 'replaced-in-silence':
        return this.#replaceInSilence(fault)
      case 'rot-before-election':
        return rotBeforeElection(this.#cluster, this.#damage, fault)
      case 'lost-by-successor':
        return loseBySuccessor(this.#cluster, () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet, fault)
      case 'successor-lacks-tail':
        return void leaveTailBehind(
          this.#cluster,
          this.#admin,
          () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet,
          fault,
        )
      case 'commit-untold':
        return void dieBeforeItTells(this.#cluster, () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet, fault)
      case 'leader-hears-late':
        return void electUnheard(this.#cluster, () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet, fault)
      case 'recreate-while-down':
        return void recreateWhileDown(
          this.#cluster,
          this.#bothSides.outside,
          () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet,
          fault,
        )
      case 'forget-while-down':
        return void forgetWhileDown(this.#cluster, this.#admin, id, fault)
      case 'coordinator-dies':
        return killAtStep(this.#cluster, () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet, fault)
      case 'group-coordinator-moves':
        return moveGroupCoordinator(this.#cluster, () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet, fault)
      case 'markers-lost':
        return this.#loseMarkers(fault)
      case 'reassign':
        return void reassign(this.#cluster, this.#admin, fault)
      case 'cancel-reassignment':
        return void reassign(this.#cluster, this.#admin, fault)
      case 'steal-from-originals':
        return void stealFromOriginals(
          this.#cluster,
          this.#bothSides.outside,
          () => !this.#cluster.isHealing && !this.#damage.mustBeQuiet,
          fault,
        )
      default:
        return void this.#administer(fault)
    }
  }

  #down(id: NodeId, kind: 'kill' | 'power', durationMs: number): void {
    this.#cluster.processes.kill(id, kind)
    this.#cluster.processes.restartLater(id, durationMs)
  }

  #all(kind: 'kill' | 'power', fault: PlannedFault): void {
    for (const [index, id] of this.#cluster.nodeIds.entries())
      this.#down(id, kind, 100 + fault.durationMs * fault.dice[index % fault.dice.length]!)
  }

  #roll(fault: PlannedFault): void {
    for (const [index, id] of this.#cluster.nodeIds.entries()) {
      this.#cluster.world.scheduler.after(index * fault.durationMs * fault.dice[2]!, () => {
        if (!this.#cluster.isHealing && !this.#damage.mustBeQuiet)
          this.#down(id, 'kill', fault.durationMs * fault.dice[3]!)
      })
    }
  }

  #crashInOperation(id: NodeId, { dice }: PlannedFault): void {
    this.#cluster.machine(id).crashIn = {
      operations: 1 + Math.floor(dice[2]! * 40),
      kind: dice[3]! < 0.7 ? 'power' : 'kill',
    }
  }

  #pause(id: NodeId, durationMs: number): void {
    const process = this.#cluster.node(id)?.process
    if (process === undefined) return
    this.#cluster.world.probes.hit('process paused')
    process.pause()
    this.#cluster.world.scheduler.after(durationMs, () => process.resume())
  }

  #cleanRestart(id: NodeId, { dice, durationMs }: PlannedFault): void {
    if (dice[2]! < SHARE_OF_DEATHS_AT_MARK) this.#cluster.machine(id).diesAtMark = dice[3]! < 0.5 ? 'kill' : 'power'
    const process = this.#cluster.node(id)?.process
    this.#cluster.processes.stopCleanly(id).then(
      () => this.#cluster.processes.restartLater(id, durationMs),
      (error: unknown) => {
        if (process?.isAlive === true) this.#cluster.world.fail(error, `stop of node ${id}`)
      },
    )
  }

  /** Makes a host's clock run faster or slower until healing. */
  #clockRate(id: NodeId, { dice }: PlannedFault): void {
    const rate = 2 ** (2 * dice[2]! - 1)
    setClockRate(this.#cluster.machine(id), rate)
    this.#cluster.groups.clockJumped()
    this.#cluster.world.probes.hit('clock rate changed')
  }

  #slowDisk(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const machine = this.#cluster.machine(id)
    machine.slowMsMax = 500 + dice[2]! * SLOW_DISK_MS_MAX
    this.#cluster.world.probes.hit('disk slow for seconds')
    this.#liftAfter(durationMs, () => {
      machine.slowMsMax = 0
    })
  }

  /** Fails a few reads, or all reads for a period, as an unreadable sector does. */
  #readErrors(id: NodeId, { dice, durationMs }: PlannedFault): void {
    if (this.#cluster.node(id) === null) return
    this.#cluster.world.probes.hit('read error')
    const times = dice[2]! < 0.5 ? { times: 1 + Math.floor(dice[3]! * 4) } : {}
    const pathIncludes = dice[1]! < 0.5 ? '.log' : '/data/'
    this.#liftAfter(
      durationMs,
      this.#cluster.machine(id).disk.inject({ operation: 'read', code: 'EIO', pathIncludes, ...times }),
    )
  }

  /** Drops some transaction marker requests. For other marker requests, drops only the response. */
  #loseMarkers({ dice, durationMs }: PlannedFault): void {
    const { sockets, world } = this.#cluster
    const random = world.random(`markers ${dice[0]!}`)
    const late = world.random(`late markers ${dice[0]!}`)
    sockets.lateMs = (most) => late.below(most)
    sockets.fateOfMarkers = () => {
      if (random.unit() < dice[1]!) return 'delivered'
      const isLost = random.unit() < 0.5
      world.probes.hit(isLost ? 'marker lost' : 'marker unanswered')
      if (isLost && late.below(3) === 0) {
        world.probes.hit('marker late')
        return 'late'
      }
      return isLost ? 'lost' : 'unanswered'
    }
    this.#liftAfter(durationMs, () => {
      sockets.fateOfMarkers = () => 'delivered'
    })
  }

  #liftAfter(durationMs: number, lift: () => void): void {
    const once = (): void => {
      if (this.#lifts.delete(once)) lift()
    }
    this.#lifts.add(once)
    this.#cluster.world.scheduler.after(durationMs, once)
  }

  #fileFault(id: NodeId, operation: 'write' | 'sync', code: 'EIO' | 'ENOSPC', pathIncludes = '/data/'): void {
    const process = this.#cluster.node(id)?.process
    if (process === undefined) return
    const probe = operation === 'sync' ? 'sync error' : code === 'EIO' ? 'write error' : 'disk full'
    this.#cluster.world.probes.hit(probe)
    // The fault must not outlive the process. If a process has not seen a sync failure, Linux reports the failure to
    // the next process (errseq_t). The simulated disk does not do that.
    const appliesWhile = (): boolean => process.isAlive
    const lift = this.#cluster.machine(id).disk.inject({ operation, code, times: 1, pathIncludes, appliesWhile })
    this.#lifts.add(lift)
  }

  #storeFailure(id: NodeId): void {
    if (this.#cluster.node(id) === null) return
    this.#cluster.world.probes.hit('metadata store write lost')
    this.#cluster.machine(id).store.failNext('write', new Error(STORE_FAILURE))
  }

  #isolate(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const others = this.#cutOff(dice[3]!).filter((other) => other !== id)
    this.#block(
      others.flatMap(
        (other) =>
          [
            [id, other],
            [other, id],
          ] as [number, number][],
      ),
      'cut',
      durationMs,
      'node isolated',
    )
  }

  #replaceInSilence(fault: PlannedFault): void {
    const cutOff = whomToReplace(this.#cluster, fault)
    if (cutOff === null) return
    if (cutOff.role === 'coordinator')
      return void replaceCoordinator(this.#cluster, this.#bothSides.inside.client, cutOff)
    this.#block(cutOff.links, 'cut', cutOff.durationMs, 'isolated leader replaced')
    void askBothSides(this.#cluster, this.#bothSides, cutOff)
  }

  #split({ dice, durationMs }: PlannedFault): void {
    const side = (id: number): boolean => (dice[2]! * 997 * id) % 1 < 0.5
    const everybody = this.#cutOff(dice[3]!)
    const links = everybody.flatMap((a) =>
      everybody.filter((b) => side(a) !== side(b)).map((b) => [a, b] as [number, number]),
    )
    this.#block(links, 'cut', durationMs, 'majority split')
  }

  #reset(id: NodeId, other: NodeId): void {
    this.#cluster.network.reset(id, other)
    this.#cluster.world.probes.hit('stream reset')
  }

  #block(
    links: readonly (readonly [number, number])[],
    kind: Parameters<Cluster['network']['block']>[2],
    durationMs: number,
    probe: Parameters<Cluster['world']['probes']['hit']>[0],
  ): void {
    const { network, world } = this.#cluster
    world.probes.hit(probe)
    for (const [from, to] of links) network.block(from, to, kind)
    world.scheduler.after(durationMs, () => {
      for (const [from, to] of links) network.unblock(from, to)
    })
  }

  async #administer({ kind, dice }: PlannedFault): Promise<void> {
    const topic = PASSING_TOPICS[Math.floor(dice[2]! * PASSING_TOPICS.length)]!
    const { probes } = this.#cluster.world
    const exists = this.#cluster.image.topics.byName.get(topic)
    switch (kind) {
      case 'create-topic':
        return void (await this.#admin.createTopic(topic, 1 + Math.floor(dice[3]! * 3), {}))
      case 'delete-topic':
        return await this.#admin.deleteTopic(topic)
      case 'recreate-topic':
        await this.#admin.deleteTopic(topic)
        if ((await this.#admin.createTopic(topic, 1 + Math.floor(dice[3]! * 3), {})) && exists !== undefined)
          probes.hit('topic created again')
        return
      case 'add-partitions':
        if (exists === undefined) return
        probes.hit('partitions added')
        return await this.#admin.addPartitions(topic, exists.partitions.length + 1)
      case 'alter-config':
        probes.hit('config changed')
        if (dice[3]! < 0.4)
          return await this.#admin.alterConfig(topic, 'min.insync.replicas', dice[3]! < 0.2 ? '1' : '2')
        return await this.#admin.alterConfig(topic, 'max.message.bytes', dice[3]! < 0.7 ? '100000' : '1000000')
      case 'elect-leaders':
        probes.hit('preferred election')
        return await this.#admin.electLeaders()
      case 'delete-records':
        return await this.#deleteRecords(dice[3]!)
      default:
    }
  }

  async #deleteRecords(die: number): Promise<void> {
    const { client } = this.#admin
    await client.refresh()
    const names = [...client.partitions].filter(([name, { leader }]) => !name.startsWith('__') && leader !== null)
    const [name, info] = names[Math.floor(die * names.length)] ?? [null, null]
    if (name === null) return
    const at = name.lastIndexOf('-')
    const topicPartition = { topic: name.slice(0, at), partition: Number(name.slice(at + 1)) }
    const { committedEnd } = this.#cluster.replication.truth.of(
      info.topicId,
      topicPartition.topic,
      topicPartition.partition,
    )
    const isDone = await this.#admin.deleteRecords(
      info.leader!,
      topicPartition,
      Math.floor(committedEnd / 2),
      DELETE_MS_MAX,
    )
    if (isDone) this.#cluster.world.probes.hit('records deleted')
  }

  /**
   * Usually isolates the node only from the other nodes, so that a stale leader still accepts writes from clients.
   * Sometimes also isolates it from the clients.
   */
  #cutOff(die: number): number[] {
    return die < 0.6 ? [...this.#cluster.nodeIds] : [...this.#cluster.nodeIds, ...this.#cluster.clientAddresses]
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
