/** Where the bucket URL leads each node: to the shared bucket, or to the empty directory below an unmounted share. */
import type { ObjectStore, Scheduler } from '@kavka/kernel'
import { MemoryObjectStore } from '@kavka/testkit'
import type { World } from './world.ts'

/** A write can follow a successful check of the marker by 100 ms on the node's clock, which may run slow. */
const RACE_MS_MAX = 200

export class BucketMounts {
  /** The IDs of the nodes whose share is not mounted. */
  readonly unmounted = new Set<number>()
  /** The markers of the shared bucket. They have its faults, but stay out of its keys and request counts. */
  readonly markers: MemoryObjectStore
  readonly #world: World
  readonly #mountPoints = new Map<number, MemoryObjectStore>()

  constructor(world: World) {
    this.#world = world
    this.markers = this.#newStore('bucket markers')
  }

  /** The directory below the share of a node. */
  mountPoint(nodeId: number): MemoryObjectStore {
    return this.#mountPoints.getOrInsertComputed(nodeId, () => this.#newStore(`mount point ${nodeId}`))
  }

  connect(nodeId: number, process: Scheduler): ObjectStore {
    const world = this.#world
    const clients = [world.bucket, this.markers, this.mountPoint(nodeId)].map((store) => store.connect(process))
    const [objects, markers, bare] = clients as [ObjectStore, ObjectStore, ObjectStore]
    let markerReadMs = -Infinity
    const storeOf = (key: string): ObjectStore => {
      if (this.unmounted.has(nodeId)) return bare
      if (!isMarker(key)) return objects
      // Lost responses are a fault for uploads, which would not start after a lost read. `failureRate` covers reads.
      Object.assign(this.markers.faults, world.bucket.faults, { lostResponseRate: 0 })
      return markers
    }
    const writerOf = (key: string): ObjectStore => {
      const isAllowed = !this.unmounted.has(nodeId) || isMarker(key) || world.nowMs - markerReadMs <= RACE_MS_MAX
      world.judge('B18 WriteNeedsMarker', isAllowed, { nodeId, key })
      return storeOf(key)
    }
    return {
      url: objects.url,
      put: (key, parts) => writerOf(key).put(key, parts),
      delete: (keys) => writerOf(keys[0] ?? '').delete(keys),
      list: (prefix, token) => storeOf(prefix).list(prefix, token),
      get: async (key, range) => {
        const read = await storeOf(key).get(key, range)
        if (read.ok && isMarker(key)) markerReadMs = world.nowMs
        return read
      },
      close: () => clients.forEach((client) => client.close()),
    }
  }

  #newStore(name: string): MemoryObjectStore {
    return new MemoryObjectStore({}, { scheduler: this.#world.scheduler, random: this.#world.random(name) })
  }
}

function isMarker(key: string): boolean {
  return key.startsWith('markers/')
}
