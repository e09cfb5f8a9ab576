/** The planner's input, and the working copy of the assignment that its steps change. */
import { assertPresent } from '@kavka/kernel'
import { DiskRooms, mayFillForBalance } from './disk-rooms.ts'
import type { PlanDirectory } from './disk-rooms.ts'
import { hostOf } from './replica-rule.ts'
import type { BrokerLocation } from './replica-rule.ts'

export interface PlanBroker extends BrokerLocation {
  /** A `target` may gain and lose replicas, a `frozen` broker keeps its replicas, and an `evicted` one loses all. */
  readonly role: 'target' | 'frozen' | 'evicted'
  /** The log directories that accept new replicas. Without this list, every replica is assumed to fit. */
  readonly directories?: readonly PlanDirectory[] | undefined
}

export interface PlanPartition {
  readonly topic: string
  readonly partition: number
  /** The first replica is the preferred leader. Every replica must be on a listed broker. */
  readonly replicas: readonly number[]
  /** The wanted number of replicas. */
  readonly replicationFactor: number
  readonly sizeBytes: number
  /** These replicas are removed first when the replication factor is lowered. */
  readonly outOfSync: readonly number[]
  /** A pinned partition counts as load but is not changed. */
  readonly isPinned: boolean
  /** The replicas on failed disks, which must be replaced. `mayStay` allows another disk of the same broker. */
  readonly failed?: readonly { readonly broker: number; readonly mayStay: boolean }[]
}

export interface Placed {
  readonly source: PlanPartition
  replicas: readonly number[]
  /** The directories of the new replicas, by broker. */
  directories: Map<number, PlanDirectory> | null
  /** The broker that rebuilds its failed replica on another disk. The assignment then stays as it is. */
  rebuiltOn: number | null
}

export interface Load {
  readonly broker: PlanBroker
  readonly partitions: Set<Placed>
  readonly topicCounts: Map<string, number>
  bytes: number
}

export class Layout {
  readonly partitions: readonly Placed[]
  readonly targets: readonly Load[]
  readonly #loads = new Map<number, Load>()
  readonly #rooms = new DiskRooms()
  readonly #mayFill: boolean

  constructor(brokers: readonly PlanBroker[], partitions: readonly PlanPartition[]) {
    for (const broker of brokers.toSorted((a, b) => a.id - b.id))
      this.#loads.set(broker.id, { broker, partitions: new Set(), topicCounts: new Map(), bytes: 0 })
    this.targets = [...this.#loads.values()].filter(({ broker }) => broker.role === 'target')
    this.#mayFill = mayFillForBalance(this.targets.flatMap(({ broker }) => broker.directories ?? []))
    this.partitions = interleaved(partitions).map((source) => ({
      source,
      replicas: source.replicas,
      directories: null,
      rebuiltOn: null,
    }))
    for (const placed of this.partitions) for (const id of placed.replicas) this.#count(placed, id, 1)
  }

  load(id: number): Load {
    return assertPresent(this.#loads.get(id), 'every replica is on a listed broker')
  }

  rackCount(replicas: readonly number[]): number {
    return new Set(replicas.map((id) => this.load(id).broker.rack)).size
  }

  /** The number of the partition's replicas in the rack of broker `id`, without the replica on `except`. */
  inRackOf(id: number, { replicas }: Placed, except: number | null): number {
    const { rack } = this.load(id).broker
    let count = 0
    for (const other of replicas) if (other !== except && this.load(other).broker.rack === rack) count++
    return count
  }

  /** Whether the partition has a replica on the host of broker `id`, apart from the replica on `except`. */
  isOnHostOf(id: number, { replicas }: Placed, except: number | null): boolean {
    const host = hostOf(this.load(id).broker)
    return replicas.some((other) => other !== except && hostOf(this.load(other).broker) === host)
  }

  /** `leaving` is the broker whose replica the new one replaces. */
  canReceive(to: Load, placed: Placed, leaving: number | null = null): boolean {
    if (to.partitions.has(placed) || this.isOnHostOf(to.broker.id, placed, leaving)) return false
    return isNewOn(placed, to) ? this.#fits(to, placed) : !isFailedOn(placed, to.broker.id)
  }

  /** Whether a new replica would leave every disk of the broker nearly full, while other brokers have room. */
  isTightFor(to: Load, placed: Placed): boolean {
    if (this.#mayFill || !isNewOn(placed, to)) return false
    return to.broker.directories?.every((one) => this.#rooms.isNearlyFullWith(one, placed.source.sizeBytes)) === true
  }

  /** Returns false if no other disk of the broker has room. */
  rebuildOn(placed: Placed, load: Load): boolean {
    if (load.broker.directories === undefined || !this.#fits(load, placed)) return false
    placed.rebuiltOn = load.broker.id
    this.#takeRoom(placed, load)
    return true
  }

  /** A move for balance never concentrates a partition in fewer racks, and never leaves a broker nearly full. */
  canMove(placed: Placed, from: Load, to: Load): boolean {
    if (isFixed(placed) || !this.canReceive(to, placed, from.broker.id) || this.isTightFor(to, placed)) return false
    const { id, rack } = from.broker
    return rack === to.broker.rack || this.inRackOf(to.broker.id, placed, id) <= this.inRackOf(id, placed, id)
  }

  assign(placed: Placed, replicas: readonly number[]): void {
    for (const id of placed.replicas) if (!replicas.includes(id)) this.#count(placed, id, -1)
    for (const id of replicas) if (!placed.replicas.includes(id)) this.#count(placed, id, 1)
    placed.replicas = replicas
  }

  /** The new replica takes the position of the old one. */
  move(placed: Placed, from: Load, to: Load): void {
    this.assign(placed, placed.replicas.with(placed.replicas.indexOf(from.broker.id), to.broker.id))
  }

  #count(placed: Placed, id: number, change: 1 | -1): void {
    const load = this.load(id)
    const { topic, sizeBytes } = placed.source
    if (change === 1) load.partitions.add(placed)
    else load.partitions.delete(placed)
    load.topicCounts.set(topic, topicCount(load, placed) + change)
    load.bytes += change * sizeBytes
    if (!isNewOn(placed, load)) return
    if (change === 1) return this.#takeRoom(placed, load)
    const directory = placed.directories?.get(id)
    if (directory !== undefined) this.#rooms.add(directory, sizeBytes, -1)
    placed.directories?.delete(id)
  }

  #fits({ broker }: Load, { source }: Placed): boolean {
    return broker.directories?.some((directory) => this.#rooms.fits(directory, source.sizeBytes)) ?? true
  }

  #takeRoom(placed: Placed, { broker }: Load): void {
    const directory = this.#rooms.best(broker.directories ?? [], placed.source.sizeBytes)
    if (directory === null) return
    this.#rooms.add(directory, placed.source.sizeBytes)
    placed.directories = (placed.directories ?? new Map<number, PlanDirectory>()).set(broker.id, directory)
  }
}

export function isFailedOn({ source }: Placed, id: number): boolean {
  return source.failed?.some(({ broker }) => broker === id) === true
}

/** A partition that keeps a failed replica is not moved for balance, because that replica cannot catch up. */
export function isFixed(placed: Placed): boolean {
  const { isPinned, failed } = placed.source
  return isPinned || (failed !== undefined && failed.some(({ broker }) => placed.replicas.includes(broker)))
}

/** Whether a replica on this broker would have to be copied first. */
export function isNewOn({ source }: Placed, { broker }: Load): boolean {
  return !source.replicas.includes(broker.id)
}

export function topicCount({ topicCounts }: Load, { source }: Placed): number {
  return topicCounts.get(source.topic) ?? 0
}

export function isChanged({ source, replicas }: Placed): boolean {
  return replicas.length !== source.replicas.length || replicas.some((id, i) => id !== source.replicas[i])
}

/** Mixes the topics, so that any run of partitions is a fair sample. The order does not depend on the input's order. */
function interleaved(partitions: readonly PlanPartition[]): PlanPartition[] {
  const counts = new Map<string, number>()
  for (const { topic } of partitions) counts.set(topic, (counts.get(topic) ?? 0) + 1)
  return partitions
    .map((one) => ({ one, position: (one.partition + 0.5) / counts.get(one.topic)! }))
    .toSorted((a, b) => a.position - b.position || (a.one.topic < b.one.topic ? -1 : 1))
    .map(({ one }) => one)
}
