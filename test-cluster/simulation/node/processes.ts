/** Starts and stops node processes. Their data stays on the hosts. */
import type { Logger, Random } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { SimulatedProcess } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import { CLEAN_SHUTDOWN_PATH, STORE_FAILURE } from './machine.ts'
import type { Machine } from './machine.ts'
import { wipe } from './lost-data.ts'
import { NodeSurroundings } from './node-surroundings.ts'
import { SimulatedNode } from './simulated-node.ts'
import { isProgrammingError } from './watched-logger.ts'

export class Processes {
  readonly #cluster: Cluster
  readonly #surroundings: NodeSurroundings
  readonly #random: Random
  readonly #restarts: Random

  constructor(cluster: Cluster, options: { readonly logger?: Logger }) {
    this.#cluster = cluster
    this.#random = cluster.world.random('cluster')
    this.#restarts = cluster.world.random('restarts')
    this.#surroundings = new NodeSurroundings(cluster, {
      ...options,
      random: this.#random,
      ends: (machine, process, cause) => this.#endsItself(machine, process, cause),
      dies: (machine, kind) => {
        this.kill(machine.id, kind)
        this.restartLater(machine.id, 500 + this.#random.unit() * 3_000)
      },
    })
  }

  start(id: NodeId): void {
    const { world, quorum, quorumLogs, network, switchboard, sockets } = this.#cluster
    const machine = this.#cluster.machine(id)
    if (machine.node !== null || machine.isBroken) return
    machine.incarnations++
    quorum.epochNeverDecreases(id)
    quorumLogs.started(id, machine.store.content)
    const process = new SimulatedProcess(`node-${id}`, world)
    process.clock.wallSkewMs = machine.wallSkewMs
    process.clock.rate = machine.clockRate
    process.cpu.cost = machine.cpuCost
    machine.diskClock.process = process
    machine.storeClock.process = process
    network.bind(id, process)
    switchboard.hangUp(id)
    sockets.unbind(id)
    const node = new SimulatedNode(
      machine.settings ?? this.#surroundings.settingsOf(id),
      machine.incarnations,
      this.#surroundings.of(machine, process),
    )
    machine.node = node
    machine.isStopping = false
    this.#bringUp(node, machine)
  }

  /** Kills the process immediately. `power` also discards unsynced data and makes the host unreachable. */
  kill(id: NodeId, kind: 'kill' | 'power'): void {
    const { world, network, metaFiles, metadata, nodeIds } = this.#cluster
    const machine = this.#cluster.machine(id)
    if (machine.node === null) return
    world.note(`node ${id} ${kind === 'power' ? 'loses power' : 'is killed'}`)
    world.probes.hit(kind === 'power' ? 'power lost' : 'process killed')
    this.#over(machine)
    machine.crashIn = null
    machine.diesAtMark = null
    network.unbind(id, kind === 'power' ? 'down' : 'up')
    if (kind === 'power') cutPower(machine)
    metaFiles.ended(id, (path) => (machine.disk.exists(path) ? machine.disk.peek(path) : null))
    metadata.restarts.died(id, machine.disk.exists(CLEAN_SHUTDOWN_PATH))
    this.#abandonStore(machine)
    if ([...this.#cluster.nodes()].length === 0 && nodeIds.length > 1) world.probes.hit('whole cluster down at once')
  }

  async stopCleanly(id: NodeId): Promise<void> {
    const { world, network, metadata } = this.#cluster
    const machine = this.#cluster.machine(id)
    const { node } = machine
    if (node === null || machine.isStopping || !node.isServing) return
    machine.isStopping = true
    world.note(`node ${id} stops`)
    const { brokerEpoch } = node
    await node.stop()
    if (!node.process.isAlive) return
    metadata.restarts.stoppedCleanly(id, brokerEpoch)
    world.probes.hit('clean restart')
    this.#over(machine)
    network.unbind(id, 'up')
    // `StoreOnDisk` leaves it open.
    void machine.store.close()
    machine.store = machine.store.reopen()
  }

  restartLater(id: NodeId, delayMs: number): void {
    const { world, network } = this.#cluster
    world.scheduler.after(delayMs, () => {
      network.machineUp(id)
      this.start(id)
    })
  }

  #over(machine: Machine): void {
    const node = machine.node!
    this.#cluster.replication.disks.died(node)
    node.process.isAlive = false
    machine.node = null
    machine.disk.abandonOpenFiles()
  }

  #bringUp(node: SimulatedNode, machine: Machine): void {
    const { world } = this.#cluster
    const { id, process } = node
    // Capture the corruption now, because healing may repair it before startup reports the failure.
    const damage = machine.storeDamage
    void node.start().then(
      (problem) => {
        if (!process.isAlive) return
        // Healing can also repair the store before the node has read it.
        if (damage !== null && (problem !== null || machine.storeDamage !== null))
          this.#judgeDamagedStore(id, damage.key, problem)
        if (problem === null) return
        world.note(`node ${id} cannot start: ${problem}`)
        this.#refused(machine, problem, damage !== null)
      },
      (error: unknown) => {
        if (process.isAlive) world.fail(error, `start of node ${id}`)
      },
    )
  }

  #refused(machine: Machine, problem: string, wasStoreDamaged: boolean): void {
    if (machine.node === null) return
    const { world, network, replication, isHealing } = this.#cluster
    const { id } = machine
    this.#over(machine)
    network.unbind(id, 'up')
    this.#abandonStore(machine)
    if (machine.onExit !== null) return machine.onExit(problem, undefined)
    world.probes.hit('node rejected corrupt data')
    // A node may refuse to start only because of an injected fault.
    const isInputOutput = /EIO|ENOSPC/.test(problem)
    const isCorrupt = replication.disks.isCorrupt(id)
    world.judge('S2 RecoveryKeepsSynced', isCorrupt || wasStoreDamaged || isInputOutput, { node: id, problem })
    const isRepaired = wasStoreDamaged && machine.storeDamage === null
    if (isInputOutput || isRepaired) this.restartLater(id, 1_000)
    else machine.isBroken = isCorrupt || machine.storeDamage !== null
    if (machine.isBroken && isHealing) world.scheduler.soon(() => this.#replaceDisk(machine))
  }

  /** R19: a node refuses to start if a value in intact store files is corrupt. It replaces only corrupt files. */
  #judgeDamagedStore(node: NodeId, key: string, problem: string | null): void {
    const { world } = this.#cluster
    world.judge('R19 DamagedStoreIsRefused', problem !== null, { node, key })
    world.probes.hit('corrupt metadata store rejected')
  }

  /** Replaces a corrupt disk during healing, even if the corruption is detected only then. */
  #replaceDisk({ id, isBroken }: Machine): void {
    if (!isBroken) return
    wipe(this.#cluster, id)
    this.start(id)
  }

  #abandonStore(machine: Machine): void {
    machine.store.crash(machine.random)
    machine.store = machine.store.reopen()
    this.#cluster.quorum.epochNeverDecreases(machine.id)
  }

  /**
   * Handles a process exit that was caused by a disk failure or a failed assertion. Usually the host reboots and loses
   * its page cache. Otherwise the next process finds data in the page cache that the disk failed to write (ATC '20,
   * "Can Applications Recover from fsync Failures?").
   */
  #endsItself(machine: Machine, process: SimulatedProcess, cause: unknown): void {
    if (!process.isAlive || machine.node?.process !== process) return
    const { world, deleted, swarm } = this.#cluster
    const { code, message } = cause as NodeJS.ErrnoException
    if (machine.onExit !== null && !isProgrammingError(cause as Error)) {
      world.note(`node ${machine.id} stops itself: ${message}`)
      this.kill(machine.id, 'kill')
      return machine.onExit(message, code)
    }
    if (code === undefined && message !== STORE_FAILURE) return world.fail(cause, `node ${machine.id}`)
    if (code !== undefined) deleted.directoryFailed(machine.id, code, message)
    world.note(`node ${machine.id} stops itself: ${message}`)
    world.probes.hit('node stopped itself')
    const isMachineRestarted = swarm.durability === 'synced' && this.#restarts.unit() < 0.7
    if (!isMachineRestarted && code !== undefined) world.probes.hit('page cache outlived a failed disk')
    this.kill(machine.id, isMachineRestarted ? 'power' : 'kill')
    this.restartLater(machine.id, 1_000 + this.#random.unit() * 2_000)
  }
}

/** Ends any lost-writes fault first, so that an ordinary power loss keeps synced data. */
function cutPower(machine: Machine): void {
  machine.stopLosing?.()
  machine.stopLosing = null
  machine.disk.crash(machine.random)
}
