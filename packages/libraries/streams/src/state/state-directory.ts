import { cellPrefixOf, deleteStore, layoutOf, readCheckpoints } from './checkpoints.ts'
import type { Checkpoint } from './checkpoints.ts'
import { rangeOfPrefix } from './disk.ts'
import type { Disk } from './disk.ts'
import { CellCache } from './cell-cache.ts'
import type { StoreSpec } from './store-spec.ts'
import { TaskState } from './task-state.ts'

const PROCESS_ID = 'p'

export interface StateDirectoryOptions {
  /** The size of the cache that all tasks share. */
  readonly cacheBytes: number
  /** Becomes the process ID if the disk has none. */
  readonly newProcessId: string
}

/** The local state of one instance. Task IDs are ASCII, such as `0_3`. */
export class StateDirectory {
  /** Survives restarts, so that the coordinator can return tasks to the instance that has their state. */
  readonly processId: string
  readonly #disk: Disk
  readonly #cache: CellCache
  readonly #tasks = new Map<string, TaskState>()

  private constructor(disk: Disk, cache: CellCache, processId: string) {
    this.#disk = disk
    this.#cache = cache
    this.processId = processId
  }

  static async open(disk: Disk, options: StateDirectoryOptions): Promise<StateDirectory> {
    const processId = disk.get(PROCESS_ID) ?? options.newProcessId
    await disk.write([[PROCESS_ID, processId]])
    return new StateDirectory(disk, new CellCache(options.cacheBytes), processId)
  }

  /** Closes the task's previous `TaskState`. Deletes stores that the topology has dropped or changed. */
  async openTask(task: string, specs: readonly StoreSpec[]): Promise<TaskState> {
    await this.#tasks.get(task)?.close()
    const checkpoints = new Map<string, Checkpoint>()
    for (const { store, layout, checkpoint } of await readCheckpoints(this.#disk, task)) {
      const isUsable = specs.some((spec) => spec.name === store && layoutOf(spec) === layout)
      if (isUsable && checkpoint) checkpoints.set(store, checkpoint)
      else await deleteStore(this.#disk, this.#cache, task, store)
    }
    for (const { name } of specs) {
      if (!checkpoints.has(name) && (await this.#hasCells(task, name)))
        await deleteStore(this.#disk, this.#cache, task, name)
    }
    const state = new TaskState(task, specs, this.#disk, this.#cache, checkpoints)
    this.#tasks.set(task, state)
    return state
  }

  /** The tasks that have state on disk, open or not, each with the sum of its changelog offsets. */
  async taskOffsets(): Promise<Map<string, number>> {
    const sums = new Map<string, number>()
    for (const { task, checkpoint } of await readCheckpoints(this.#disk)) {
      sums.set(task, (sums.get(task) ?? 0) + (checkpoint?.offset ?? 0))
    }
    return sums
  }

  /** Deletes the state of a task that has moved to another instance. The task must not be opened meanwhile. */
  async removeTask(task: string): Promise<void> {
    await this.#tasks.get(task)?.close()
    this.#tasks.delete(task)
    for (const { store } of await readCheckpoints(this.#disk, task))
      await deleteStore(this.#disk, this.#cache, task, store)
  }

  async close(): Promise<void> {
    for (const state of this.#tasks.values()) await state.close()
    await this.#disk.close()
  }

  async #hasCells(task: string, store: string): Promise<boolean> {
    const cells = this.#disk.scan(rangeOfPrefix(cellPrefixOf(task, store)))
    const { done } = await cells.next()
    await cells.return()
    return done !== true
  }
}
