/** Keeps the metadata directory on the disk that it was on. The log manager does the same for the log directories. */
import { every } from '@kavka/kernel'
import type { FileSystem, KeyValueStore, Logger, NodeLayout, TimerHandle } from '@kavka/kernel'
import { BoundFileSystem, hostRecordPath, KnownDisks } from '@kavka/storage'
import type { KnownDisksOptions } from '@kavka/storage'
import type { World } from '../world/world.ts'

const CHECK_INTERVAL_MS = 1_000

export type DiskWorld = Pick<World, 'fs' | 'mountPointOf' | 'processes' | 'stateDirectory'>

export function knownDisksOptions(layout: NodeLayout, { stateDirectory, processes }: DiskWorld): KnownDisksOptions {
  const { metadataDirectory, isController } = layout
  const logDirs = layout.isBroker ? layout.dataDirectories : []
  return {
    logDirs,
    placesAlsoKnownIn: logDirs.includes(metadataDirectory) ? [] : [metadataDirectory],
    voterDirectory: isController ? metadataDirectory : null,
    hostRecord: stateDirectory == null ? null : hostRecordPath(stateDirectory, processes.host, metadataDirectory),
  }
}

/** Returns a startup error if the disk of a controller's metadata log is not mounted. */
export function unmountedMetadataError(layout: NodeLayout, world: DiskWorld): string | null {
  return new KnownDisks(knownDisksOptions(layout, world), world).voterProblem
}

/** For a node without the broker role, which has no log manager. */
export function recordMetadataDisk(layout: NodeLayout, world: DiskWorld & { readonly logger: Logger }): void {
  new KnownDisks(knownDisksOptions(layout, world), world).record([], world.logger)
}

/** Stops the node if its metadata directory, or the store in it, is no longer the one that it opened. */
export class BoundMetadataDirectory {
  /** All other access to the directory goes through this file system. */
  readonly fs: BoundFileSystem
  readonly #fail: (cause: Error) => void
  readonly #timer: TimerHandle
  /** The metadata directory and, once it is open, the directory of the store. */
  readonly #paths: string[]

  constructor(
    path: string,
    deps: Pick<World, 'scheduler'> & { readonly disk: FileSystem; readonly fail: (cause: Error) => void },
  ) {
    this.fs = new BoundFileSystem({ disk: deps.disk, clock: deps.scheduler })
    this.#fail = deps.fail
    this.#paths = [path]
    // A new directory is bound when its store is opened.
    if (this.fs.exists(path)) this.fs.bind(path)
    this.#timer = every(deps.scheduler, CHECK_INTERVAL_MS, () => void this.#check())
  }

  /** LevelDB opens its files by path, so each write is checked before it starts and before it counts as durable. */
  async openStore(directory: string, open: () => Promise<KeyValueStore>): Promise<KeyValueStore> {
    this.fs.bind(this.#paths[0]!)
    this.fs.verify(directory)
    const identity = this.fs.identityOf(directory)
    const store = await open()
    // Not earlier, because a corrupt store is renamed and created again.
    this.fs.bind(directory, identity)
    this.#paths.push(directory)
    const verify = (): void => {
      const error = this.#check()
      if (error !== null) throw error
    }
    return {
      get: (key) => store.get(key),
      range: (from, to) => store.range(from, to),
      write: async (writes) => {
        verify()
        await store.write(writes).finally(verify)
      },
      close: () => store.close(),
    }
  }

  stop(): void {
    this.#timer.cancel()
  }

  #check(): Error | null {
    try {
      for (const path of this.#paths) this.fs.verify(path)
      return null
    } catch (error) {
      this.#fail(error as Error)
      return error as Error
    }
  }
}
