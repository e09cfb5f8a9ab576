/**
 * Injects disk faults in which synced data is lost, misplaced or corrupted. Only one host is affected at a time, and
 * only while other live nodes have all of that host's data. No other fault is injected until the host has caught up,
 * because the cluster is not required to survive two such faults at once.
 */
import { replaceFileDurably } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchBaseOffset, batchesIn, offset } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { MemoryFileSystem } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import { damageStore, loseSynced, restoreStore, wipe } from '../node/lost-data.ts'
import type { ObservedReplica } from '../node/observed-logs.ts'
import { copyPartitions, judgeCopiesWhenOpen } from './copy-partitions.ts'
import { corruptJournal } from './corrupt-journal.ts'
import type { PlannedFault } from './fault-plan.ts'
import { restoreHiddenEnds } from './hidden-ends.ts'
import { createsValidBatch } from './unseen-batches.ts'

const SECTOR_BYTES = 512
const CATCH_UP_MS = 15_000
/** The longest wait for a leader to store records that no follower gets. It is too short for an ISR change. */
const UNREPLICATED_MS = 700
const POLL_MS = 10
/** Long enough for a failover and new records. */
const COPY_AFTER_MS = 5_000
/** A node does not continue without these files while they are unreadable, unless it can rebuild them. */
const NEEDS_OPERATOR =
  /(\/(log-start-offset|replaced-offset|inherited-offset|lost-offsets)-checkpoint|\.(metadata|snapshot|trash))$/
const OPERATOR_MS = 1_500
const RECOVERY_POINTS = '/data/recovery-point-offset-checkpoint'

interface Sector {
  readonly path: string
  readonly position: number
  readonly bytes: Buffer
}

export class DiskDamage {
  readonly #cluster: Cluster
  #quietUntilMs = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** True while a disk is missing data. No other data may be lost during that time. */
  get mustBeQuiet(): boolean {
    return this.#cluster.world.nowMs < this.#quietUntilMs || this.#isQuorumBroken
  }

  /**
   * A voter that refuses to start on its corrupt disk stays down until the faults are healed. If that leaves no
   * majority, there are no ISR changes or elections until then.
   */
  get #isQuorumBroken(): boolean {
    const { voterIds } = this.#cluster
    const able = voterIds.filter((id) => !this.#cluster.machine(id).isBroken)
    return able.length * 2 <= voterIds.length
  }

  wipe(id: NodeId, { durationMs }: PlannedFault): void {
    if (!this.#othersHaveEverything(id)) return
    this.#cluster.processes.kill(id, 'kill')
    wipe(this.#cluster, id)
    this.#cluster.world.probes.hit('disk wiped')
    this.#returns(id, durationMs)
  }

  /** Corrupts one byte of a segment while the node is down. */
  bitFlip(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const path = this.#othersHaveEverything(id) ? this.#segmentOf(id, dice[2]!) : null
    if (path === null) return
    const { disk } = this.#takeDown(id)
    const content = disk.peek(path)
    const steps = [...batchesIn(content)].filter(({ kind }) => kind === 'complete')
    const step = steps[Math.floor(dice[3]! * steps.length)]
    if (step?.kind !== 'complete') return this.#cluster.processes.restartLater(id, durationMs)
    // Corrupt only the records section. Kafka's checksum does not cover the base offset and epoch, so a flip there is
    // undetectable.
    const position = step.at + BATCH_HEADER_BYTES + Math.floor(dice[1]! * (step.sizeBytes - BATCH_HEADER_BYTES))
    disk.corrupt(path, position, Buffer.from([content[position]! ^ (1 << Math.floor(dice[0]! * 8))]))
    this.#cluster.world.probes.hit('bit flipped')
    this.#cluster.world.note(`bit flipped at ${position} of ${path} of node ${id}`)
    this.#returns(id, durationMs)
  }

  /** Cuts the power, so that only the journal has the latest records, and then corrupts or removes one of its files. */
  journal(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const { disk, stopLosing } = this.#cluster.machine(id)
    if (stopLosing !== null || !this.#othersHaveEverything(id)) return
    this.#takeDown(id, null, 'power')
    const path = corruptJournal(disk, dice)
    if (path !== null) {
      this.#cluster.world.probes.hit('journal corrupted')
      this.#cluster.world.note(`${path} of node ${id} is corrupt or missing`)
    }
    this.#returns(id, durationMs)
  }

  /** The node crashes with unreplicated records in its journal, and returns with the partitions of the new leaders. */
  copiedPartitions(id: NodeId): void {
    const cluster = this.#cluster
    const { world, network, processes } = cluster
    if (cluster.machine(id).stopLosing !== null || !this.#othersHaveEverything(id)) return
    this.#quietUntilMs = world.nowMs + UNREPLICATED_MS + COPY_AFTER_MS + CATCH_UP_MS
    const others = cluster.nodeIds.filter((other) => other !== id)
    for (const other of others) network.block(id, other, 'cut')
    const ends = Array.from(cluster.node(id)!.logs!.replicas, ({ log }) => [log, log.logEndOffset] as const)
    const killWhenAhead = (leftMs: number): void => {
      const isAhead = ends.some(([log, end]) => log.durableEndOffset > Math.max(end, log.highWatermark))
      if (!isAhead && leftMs > 0) return void world.scheduler.after(POLL_MS, () => killWhenAhead(leftMs - POLL_MS))
      processes.kill(id, 'kill')
      for (const other of others) network.unblock(id, other)
    }
    killWhenAhead(UNREPLICATED_MS)
    world.scheduler.after(UNREPLICATED_MS + COPY_AFTER_MS, () => {
      if (cluster.node(id) !== null) return
      cluster.replication.disks.damaged(id)
      cluster.metaFiles.damaged(id)
      const segments = copyPartitions(cluster, id)
      world.note(`${segments.size} segments are copied to node ${id}`)
      processes.start(id)
      judgeCopiesWhenOpen(cluster, id, segments)
    })
  }

  /** The disk acknowledges syncs without persisting them for a while, then loses power. */
  lostWrites(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const machine = this.#cluster.machine(id)
    if (machine.stopLosing !== null || !this.#othersHaveEverything(id)) return
    const where = dice[2]! < 0.5 ? '.log' : '/data/'
    machine.stopLosing = machine.disk.loseSyncs(where)
    const losingMs = Math.min(durationMs, 2_000)
    this.#quietUntilMs = this.#cluster.world.nowMs + losingMs + CATCH_UP_MS
    this.#cluster.world.scheduler.after(losingMs, () => {
      if (machine.stopLosing === null) return
      if (this.#cluster.isHealing || !this.#othersHaveEverything(id)) {
        machine.stopLosing()
        machine.stopLosing = null
        return
      }
      this.#cluster.world.note(`node ${id} loses what it synced in ${where} for ${losingMs.toFixed(0)} ms`)
      this.#cluster.world.probes.hit('synced writes lost')
      const { disk } = machine
      const before = new Map(disk.lostPaths.filter((path) => disk.exists(path)).map((path) => [path, disk.peek(path)]))
      for (const path of disk.lostPaths) machine.rottenFiles.add(path)
      loseSynced(this.#cluster, id)
      restoreHiddenEnds(disk, before, recoveryPointsOn(disk))
      this.#returns(id, durationMs)
    })
  }

  /** Simulates a sector whose write was lost. */
  staleSector(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const sector = this.#othersHaveEverything(id) ? this.#sectorOf(id, dice[2]!, dice[3]!) : null
    if (sector === null) return
    const { disk, rottenFiles } = this.#takeDown(id)
    rottenFiles.add(sector.path)
    disk.corrupt(sector.path, sector.position, Buffer.alloc(sector.bytes.length))
    this.#cluster.world.probes.hit('stale sector')
    this.#cluster.world.note(`stale sector at ${sector.position} of ${sector.path} of node ${id}`)
    this.#returns(id, durationMs)
  }

  /** Simulates a write to the wrong sector, which leaves one sector stale and corrupts another. */
  misdirectedWrite(id: NodeId, { dice, durationMs }: PlannedFault): void {
    if (!this.#othersHaveEverything(id)) return
    const from = this.#sectorOf(id, dice[2]!, dice[3]!)
    const to = this.#sectorOf(id, dice[1]!, dice[0]!)
    if (from === null || to === null || (from.path === to.path && from.position === to.position)) return
    const misdirected = from.bytes.subarray(0, to.bytes.length)
    if (createsValidBatch(this.#cluster.machine(id).disk.peek(to.path), to.position, misdirected)) return
    const { disk, rottenFiles } = this.#takeDown(id)
    rottenFiles.add(from.path).add(to.path)
    disk.corrupt(from.path, from.position, Buffer.alloc(from.bytes.length))
    disk.corrupt(to.path, to.position, misdirected)
    this.#cluster.world.probes.hit('misdirected write')
    this.#cluster.world.note(
      `sector at ${from.position} of ${from.path} went to ${to.position} of ${to.path} of node ${id}`,
    )
    this.#returns(id, durationMs)
  }

  /**
   * Corrupts an index, snapshot or other small file. Binary files get a bit flip. Text files lose a sector, because
   * Kafka's text formats cannot detect a changed digit. Any of them can become unreadable instead.
   */
  fileBesideTheLog(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const { disk } = this.#cluster.machine(id)
    if (!this.#othersHaveEverything(id)) return
    const files = filesUnder(disk, '/data').filter(
      (file) => !file.endsWith('.log') && !file.endsWith('.lock') && disk.sizeBytes(file) > 0,
    )
    const path = files[Math.floor(dice[2]! * files.length)]
    if (path === undefined) return
    this.#takeDown(id, path)
    const content = disk.peek(path)
    const isBinary = /\.(index|timeindex|txnindex|txncheck|snapshot)$/.test(path)
    const at = isBinary
      ? Math.floor(dice[3]! * content.length)
      : Math.floor(dice[3]! * Math.ceil(content.length / SECTOR_BYTES)) * SECTOR_BYTES
    const damaged = isBinary
      ? Buffer.from([content[at]! ^ (1 << Math.floor(dice[1]! * 8))])
      : Buffer.alloc(Math.min(SECTOR_BYTES, content.length - at))
    if (dice[0]! > 0.6) {
      const lift = disk.makeUnreadable(path, at)
      if (NEEDS_OPERATOR.test(path)) this.#callOperator(id, durationMs, lift, dice[1]! < 0.5 ? path : null)
      // The operator's consent, in case the host also loses power before the node returns.
      if (path.endsWith('.journal')) replaceFileDurably(disk, '/data/skip-unreadable-journal', '')
      this.#cluster.world.probes.hit('unreadable auxiliary file')
    } else disk.corrupt(path, at, damaged)
    this.#cluster.machine(id).rottenFiles.add(path)
    this.#cluster.metaFiles.damaged(id, path)
    this.#cluster.world.probes.hit('auxiliary file corrupted')
    this.#cluster.world.note(`damage at ${at} of ${path} of node ${id}`)
    this.#returns(id, durationMs)
    if (dice[0]! > 0.6 && NEEDS_OPERATOR.test(path)) this.#quietUntilMs += OPERATOR_MS
  }

  /** After the node has met the read error, the operator repairs the disk, or empties the file `givenUp`. */
  #callOperator(id: NodeId, downMs: number, repair: () => void, givenUp: string | null): void {
    this.#cluster.world.scheduler.after(downMs + OPERATOR_MS, () => {
      const { disk, node } = this.#cluster.machine(id)
      if (givenUp !== null && node === null && disk.exists(givenUp)) replaceFileDurably(disk, givenUp, '')
      repair()
    })
  }

  /**
   * Flips a bit in the metadata store. The node must reject the corrupt store. The node returns when the faults are
   * healed, or after a delay with its old disk.
   */
  store(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const { nodeIds, world } = this.#cluster
    const isBusy = nodeIds.some(
      (one) => this.#cluster.node(one)?.isServing !== true || this.#cluster.machine(one).storeDamage !== null,
    )
    const machine = this.#cluster.machine(id)
    if (isBusy || nodeIds.length < 3 || machine.stopLosing !== null) return
    this.#cluster.processes.kill(id, 'kill')
    const keys = [...machine.store.content.keys()].toSorted()
    const key = keys[Math.floor(dice[2]! * keys.length)]
    if (key !== undefined) {
      const position = Math.floor(dice[3]! * machine.store.content.get(key)!.length)
      damageStore(machine, { key, position, bit: Math.floor(dice[1]! * 8) })
      world.probes.hit('metadata store corrupted')
      world.note(`bit flipped at ${position} of ${key} in the metadata store of node ${id}`)
    }
    this.#cluster.processes.restartLater(id, durationMs)
    const repairMs = durationMs + 3_000 * dice[0]!
    this.#quietUntilMs = world.nowMs + repairMs + CATCH_UP_MS
    world.scheduler.after(repairMs, () => {
      if (machine.storeDamage === null || machine.node !== null) return
      restoreStore(machine)
      this.#cluster.processes.start(id)
    })
  }

  /**
   * Corrupts a batch on a running node and triggers a read of that batch. If the read is served from memory, the
   * corruption is undone. Otherwise it would stay undetected while other replicas may lose data.
   */
  rot(id: NodeId, fault: PlannedFault): void {
    const replicas = [...(this.#cluster.node(id)?.logs?.replicas ?? [])].filter(
      ({ log, shadow }) => log.corruption === null && shadow.batches.length > 0,
    )
    const replica = replicas[Math.floor(fault.dice[2]! * replicas.length)]
    if (replica !== undefined) this.rotReplica(id, replica, fault)
  }

  /** Returns false if there was nothing to corrupt. */
  rotReplica(id: NodeId, replica: ObservedReplica, { dice }: PlannedFault): boolean {
    const { disk, rottenFiles, stopLosing } = this.#cluster.machine(id)
    if (stopLosing !== null || !this.#othersHaveEverything(id)) return false
    const { log } = replica
    // The log may have moved to the trash.
    if (!disk.exists(log.directory)) return false
    const names = disk
      .list(log.directory)
      .filter((name) => name.endsWith('.log'))
      .sort()
    const path = `${log.directory}/${names[Math.floor(dice[1]! * names.length)]!}`
    const content = disk.peek(path)
    const step = [...batchesIn(content)].filter(({ kind }) => kind === 'complete').at(Math.floor(dice[3]! * 8))
    if (step?.kind !== 'complete') return false
    const startOffset = batchBaseOffset(content, step.at)
    if (startOffset < log.logStartOffset || startOffset >= log.durableEndOffset) return false
    const position = step.at + BATCH_HEADER_BYTES
    const before = Buffer.from([content[position]!])
    disk.corrupt(path, position, Buffer.from([before[0]! ^ 0x04]))
    const outcome = log.read({
      startOffset: offset(startOffset),
      endOffsetMax: log.logEndOffset,
      bytesMax: 1,
      minimum: 'at-least-one-batch',
    })
    if (!(outcome instanceof Promise)) {
      disk.corrupt(path, position, before)
      return false
    }
    if (dice[0]! < 0.4) disk.makeUnreadable(path, position)
    rottenFiles.add(path)
    this.#cluster.replication.disks.replicaRotted(replica)
    this.#cluster.world.probes.hit('batch corrupted on a running node')
    this.#cluster.world.note(`rot at ${position} of ${path} of node ${id}`)
    this.#quietUntilMs = this.#cluster.world.nowMs + CATCH_UP_MS
    return true
  }

  #takeDown(
    id: NodeId,
    damagedPath: string | null = null,
    how: 'kill' | 'power' = 'kill',
  ): ReturnType<Cluster['machine']> {
    const machine = this.#cluster.machine(id)
    this.#cluster.processes.kill(id, how)
    // If a node cannot read its recovery points, it scans all its logs and treats old corruption as a torn write at the
    // end of the log, as Kafka does.
    this.#cluster.replication.disks.rotted(
      id,
      damagedPath === RECOVERY_POINTS ? new Map() : recoveryPointsOn(machine.disk),
    )
    return machine
  }

  #returns(id: NodeId, delayMs: number): void {
    this.#cluster.processes.restartLater(id, delayMs)
    this.#quietUntilMs = this.#cluster.world.nowMs + delayMs + CATCH_UP_MS
  }

  #segmentOf(id: NodeId, die: number): string | null {
    const { disk } = this.#cluster.machine(id)
    const logs = disk.exists('/data') ? disk.list('/data').filter((name) => disk.isDirectory(`/data/${name}`)) : []
    const files = logs
      .flatMap((name) =>
        disk
          .list(`/data/${name}`)
          .filter((file) => file.endsWith('.log'))
          .map((file) => `/data/${name}/${file}`),
      )
      .filter((path) => disk.sizeBytes(path) > 0)
    return files[Math.floor(die * files.length)] ?? null
  }

  #sectorOf(id: NodeId, die: number, otherDie: number): Sector | null {
    const path = this.#segmentOf(id, die)
    if (path === null) return null
    const content = this.#cluster.machine(id).disk.peek(path)
    const position = Math.floor(otherDie * Math.ceil(content.length / SECTOR_BYTES)) * SECTOR_BYTES
    return { path, position, bytes: content.subarray(position, position + SECTOR_BYTES) }
  }

  /**
   * Returns true if the node is paused or cut off by a network partition. Such a node may be removed from every ISR
   * before the corruption is reported. The removal can even be proposed by the corrupt node.
   */
  #isCutOff(id: NodeId): boolean {
    const { network, nodeIds } = this.#cluster
    if (this.#cluster.node(id)?.process.isPaused === true) return true
    return nodeIds.some((other) => other !== id && (network.isBlocked(id, other) || network.isBlocked(other, id)))
  }

  /**
   * Returns true if a pending AlterPartition request or an uncommitted metadata entry may remove a replica from an ISR.
   */
  #hasPendingChanges(): boolean {
    const { image } = this.#cluster
    for (const { driver, replicas } of this.#cluster.nodes()) {
      const { logEndOffset, highWatermark } = driver?.state ?? { logEndOffset: 0, highWatermark: 0 }
      if (logEndOffset > highWatermark) return true
      for (const { name, partitions } of image.topics.byId.values()) {
        for (const { partition } of partitions)
          if (isChanging(replicas?.partition({ topic: name, partition }) ?? null)) return true
      }
    }
    return false
  }

  /** Returns true if each of this node's partitions has an in-sync replica on another healthy node. */
  #othersHaveEverything(id: NodeId): boolean {
    const { image, nodeIds } = this.#cluster
    if (nodeIds.length < 2 || this.#hasPendingChanges()) return false
    for (const one of nodeIds) {
      const { node, stopLosing, crashIn, disk, store, isStopping } = this.#cluster.machine(one)
      if (isStopping) return false
      if (one !== id && (crashIn !== null || disk.armedFaults + store.armedFaults > 0)) return false
      if (one !== id && this.#isCutOff(one)) return false
      // Corruption in a segment that recovery does not scan stays undetected until it is read.
      if (one !== id && this.#cluster.replication.disks.hasRotten(one)) return false
      if (
        node?.isServing !== true ||
        (stopLosing !== null && one !== id) ||
        this.#cluster.replication.disks.isCorrupt(one)
      )
        return false
    }
    for (const topic of image.topics.byId.values()) {
      for (const { replicas, isr, addingReplicas, removingReplicas } of topic.partitions) {
        // Completing a reassignment removes replicas, possibly before the corruption is detected.
        const isBeingReassigned = addingReplicas.length + removingReplicas.length > 0
        if (isBeingReassigned || (replicas.includes(id) && !isr.some((other) => other !== id))) return false
      }
    }
    return true
  }
}

/** Returns true if the leader has a pending AlterPartition request. */
function isChanging(view: PartitionView | null): boolean {
  const { leaderState } = (view ?? {}) as {
    readonly leaderState?: { readonly isrState: { readonly kind: string } } | null
  }
  return (leaderState ?? null) !== null && leaderState!.isrState.kind !== 'committed'
}

/** Returns the recovery points that the next start will use, by `topic-partition`. */
function recoveryPointsOn(disk: MemoryFileSystem): Map<string, number> {
  const lines = disk.exists(RECOVERY_POINTS) ? disk.peek(RECOVERY_POINTS).toString().split('\n').slice(2) : []
  return new Map(
    lines.map((line) => line.split(' ')).map(([topic, partition, offset]) => [`${topic}-${partition}`, Number(offset)]),
  )
}

function filesUnder(disk: MemoryFileSystem, directory: string): string[] {
  if (!disk.exists(directory)) return []
  return disk.list(directory).flatMap((name) => {
    const path = `${directory}/${name}`
    return disk.isDirectory(path) ? filesUnder(disk, path) : [path]
  })
}
