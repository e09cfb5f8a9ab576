import type { TaskId } from '../tasks.ts'
import { GrowingQueue } from '../../assigned/growing-queue.ts'
import { give, has, least, loadOf, workersBy } from './worker.ts'
import type { Worker } from './worker.ts'
import type { AssignmentSteps } from '../../assigned/assignment-steps.ts'

/**
 * Places up to `replicas` standby tasks per stateful task, each on a different process. The criteria are, in order:
 * different client tags and racks, existing local state within the worker's quota, and the lowest load.
 */
export function* placeStandbys(
  workers: readonly Worker[],
  tasks: readonly TaskId[],
  replicas: number,
): AssignmentSteps {
  if (replicas === 0) return
  const share = Math.ceil(
    (tasks.length * replicas + workers.reduce((sum, { active }) => sum + active.size, 0)) / workers.length,
  )
  const zones = new Zones(workers)
  const holdersBy = workersBy(workers, ({ active, standby }) => [...active, ...standby])
  const copiesBy = workersBy(workers, ({ before }) => new Set([...before.standby, ...before.warmup, ...before.active]))
  for (const task of tasks) {
    const holders = [...(holdersBy.get(task) ?? [])]
    const copies = copiesBy.get(task) ?? []
    for (let replica = holders.filter(({ standby }) => standby.has(task)).length; replica < replicas; replica++) {
      const kept = copies.filter((worker) => !has(worker, task) && sizeOf(worker) < share)
      const worker = least([...kept, ...zones.farthest(holders, task)], (one) => {
        return [zones.nearness(one, holders), kept.includes(one) ? 0 : 1, loadOf(one), sizeOf(one), one.place]
      })
      if (worker === null) break
      give(worker, 'standby', task)
      holders.push(worker)
      yield holders.length
    }
  }
}

function sizeOf({ active, standby }: Worker): number {
  return active.size + standby.size
}

/** Workers with the same client tags and rack. */
interface Zone {
  /** The number of tags shared with each zone, by zone index. Computed lazily. */
  common: Int32Array | null
  readonly place: number
  readonly tags: readonly string[]
  /** The threads of each process. */
  readonly processes: Map<Worker['process'], Worker[]>
}

class Zones {
  readonly #zones: readonly Zone[]
  readonly #zoneOf = new Map<Worker, Zone>()
  /** For each zone, a queue of its processes, each with a queue of its threads. */
  readonly #queues: readonly GrowingQueue<GrowingQueue<Worker>>[]

  constructor(workers: readonly Worker[]) {
    const zones = new Map<string, Zone>()
    const shared = sharedTags(workers)
    for (const worker of workers) {
      const tags = tagsOf(worker).filter((tag) => shared.has(tag))
      const name = JSON.stringify(tags)
      const zone = zones.getOrInsert(name, { common: null, place: zones.size, tags, processes: new Map() })
      this.#zoneOf.set(worker, zone)
      zone.processes.getOrInsert(worker.process, []).push(worker)
    }
    this.#zones = [...zones.values()]
    this.#queues = this.#zones.map(({ processes }) => {
      const threads = Array.from(
        processes.values(),
        (workers) => new GrowingQueue(workers, (worker) => [sizeOf(worker), worker.place]),
      )
      return new GrowingQueue(threads, (queue) => {
        const first = queue.first()!
        return [loadOf(first), sizeOf(first), first.place]
      })
    })
  }

  /** The number of tags, including the rack, that the worker shares with the holders of the task. */
  nearness(worker: Worker, holders: readonly Worker[]): number {
    const { place } = this.#zoneOf.get(worker)!
    return holders.reduce((sum, holder) => sum + this.#commonWith(this.#zoneOf.get(holder)!)[place]!, 0)
  }

  /**
   * Selects the zones that share the fewest tags with the holders of the task, and returns the least loaded worker of
   * each such zone. Skips processes that already have the task.
   */
  farthest(holders: readonly Worker[], task: TaskId): readonly Worker[] {
    const common = holders.map((holder) => this.#commonWith(this.#zoneOf.get(holder)!))
    let nearest = Infinity
    let found: Worker[] = []
    for (const { place } of this.#zones) {
      let nearness = 0
      for (const counts of common) nearness += counts[place]!
      if (nearness > nearest) continue
      const worker = this.#queues[place]!.first((threads) => !has(threads.first()!, task))?.first() ?? null
      if (worker === null) continue
      if (nearness < nearest) found = []
      nearest = nearness
      found.push(worker)
    }
    return found
  }

  #commonWith(zone: Zone): Int32Array {
    zone.common ??= Int32Array.from(this.#zones, ({ tags }) => zone.tags.filter((tag) => tags.includes(tag)).length)
    return zone.common
  }
}

/** A tag that only one process has is ignored, because it has no effect on placement. */
function sharedTags(workers: readonly Worker[]): ReadonlySet<string> {
  const first = new Map<string, Worker['process']>()
  const shared = new Set<string>()
  for (const worker of workers) {
    for (const tag of tagsOf(worker)) {
      if ((first.get(tag) ?? worker.process) !== worker.process) shared.add(tag)
      first.set(tag, worker.process)
    }
  }
  return shared
}

function tagsOf({ member: { clientTags, rackId } }: Worker): string[] {
  const tags = clientTags.map(({ key, value }) => `${key}=${value}`)
  return rackId === null ? tags : [...tags, `rack ${rackId}`]
}
