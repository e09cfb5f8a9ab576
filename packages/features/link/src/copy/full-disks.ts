/** Finds the partitions that have a replica on a nearly full disk. A full disk takes all of its replicas offline. */
import { dirname } from 'node:path'
import { describeLogDirs } from '@kavka/client'
import type { LogDir } from '@kavka/client'
import { roomForCopies } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { LedPartition } from './led-partition.ts'

/** A follower is asked again after this time, if the link has copied this much or waits for it. */
const POLL_MS = 500
const POLL_BYTES = 1 << 20
const LOOKUP = { timeoutMs: 3_000 }

interface Follower {
  dueMs: number
  dueBytes: number
  /** The nearly full directories, by partition name. */
  full: ReadonlyMap<string, string>
}

export class FullDisks {
  readonly #ports: LinkPorts
  readonly #followers = new Map<NodeId, Follower>()
  /** By local directory, for one tick. */
  readonly #isFull = new Map<string, boolean>()
  readonly #directories = new Map<LedPartition, string>()
  #nowMs = 0
  #copiedBytes = 0

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  beginTick(copiedBytes: number): void {
    this.#isFull.clear()
    this.#directories.clear()
    this.#nowMs = this.#ports.scheduler.monotonicMs()
    this.#copiedBytes = copiedBytes
  }

  /** Call it in each tick. */
  check(led: LedPartition): void {
    const directory = this.#find(led)
    if (directory !== null) this.#directories.set(led, directory)
  }

  /** Names a nearly full directory and its broker, or returns null. */
  directoryOf(led: LedPartition): string | null {
    return this.#directories.get(led) ?? null
  }

  #find({ view, name }: LedPartition): string | null {
    const { nodeId, isDiskFull } = this.#ports
    const own = dirname(view.log.directory)
    if (this.#isFull.getOrInsertComputed(own, () => isDiskFull(view))) return `${own} of broker ${nodeId}`
    for (const id of view.isr) {
      const directory = id === nodeId ? undefined : this.#follower(id).full.get(name)
      if (directory !== undefined) return `${directory} of broker ${id}`
    }
    return null
  }

  #follower(id: NodeId): Follower {
    const follower = this.#followers.getOrInsertComputed(id, () => ({
      dueMs: -Infinity,
      dueBytes: POLL_BYTES,
      full: new Map(),
    }))
    if (this.#nowMs >= follower.dueMs && (follower.full.size > 0 || this.#copiedBytes >= follower.dueBytes))
      void this.#poll(id, follower)
    return follower
  }

  /** A follower that does not respond keeps its last result, until it leaves the ISR. */
  async #poll(id: NodeId, follower: Follower): Promise<void> {
    const { local, scheduler } = this.#ports
    follower.dueMs = Infinity
    follower.dueBytes = this.#copiedBytes + POLL_BYTES
    await attempt(async () => {
      // The list of all replicas is long, and is needed only for a full disk.
      const hasFull = (await describeLogDirs(local, id, [], LOOKUP)).some(isFull)
      const full = hasFull ? (await describeLogDirs(local, id, null, LOOKUP)).filter(isFull) : []
      follower.full = new Map(
        full.flatMap(({ logDir, replicas }) => replicas.map((one) => [topicPartitionName(one), logDir])),
      )
    })
    follower.dueMs = scheduler.monotonicMs() + POLL_MS
  }
}

function isFull({ totalBytes, usableBytes, reclaimableBytes }: LogDir): boolean {
  return usableBytes >= 0 && roomForCopies({ totalBytes, freeBytes: usableBytes + Math.max(0, reclaimableBytes) }) <= 0
}
