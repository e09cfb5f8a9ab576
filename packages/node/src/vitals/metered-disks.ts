/** Connects the file system and the metadata store to the `DiskMeter`. */
import { ForwardingFile, ForwardingFileSystem } from '@kavka/kernel'
import type { File, FileMode, FileSystem, KeyValueStore } from '@kavka/kernel'
import type { DirectoryMeters, DiskMeter } from './disk-meter.ts'

export class MeteredFileSystem extends ForwardingFileSystem {
  readonly #meter: DiskMeter

  constructor(disk: FileSystem, meter: DiskMeter) {
    super(disk)
    this.#meter = meter
  }

  override open = (path: string, mode: FileMode): File =>
    new MeteredFile(this.disk.open(path, mode), this.#meter.of(path))

  override syncDirectoryInBackground = (path: string): Promise<void> =>
    this.#meter.of(path).syncs.track(this.disk.syncDirectoryInBackground(path))
}

class MeteredFile extends ForwardingFile {
  readonly #meters: DirectoryMeters

  constructor(file: File, meters: DirectoryMeters) {
    super(file)
    this.#meters = meters
  }

  override read(target: Buffer, targetOffset: number, length: number, position: number): Promise<number> {
    this.#meters.reads.transferred(length)
    return this.#meters.reads.track(this.file.read(target, targetOffset, length, position))
  }

  override writevSync(buffers: readonly Uint8Array[], position: number): void {
    for (const { length } of buffers) this.#meters.syncs.transferred(length)
    this.file.writevSync(buffers, position)
  }

  override sync(): Promise<void> {
    return this.#meters.syncs.track(this.file.sync())
  }
}

export function meteredStore(store: KeyValueStore, { metadataWrites }: DiskMeter): KeyValueStore {
  return {
    get: (key) => store.get(key),
    range: (from, to) => store.range(from, to),
    write: (writes) => metadataWrites.track(store.write(writes)),
    close: () => store.close(),
  }
}
