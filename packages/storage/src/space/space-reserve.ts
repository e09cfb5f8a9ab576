/**
 * Disk space that a node holds so that it can still write when any program has filled the disk. The file `NAME` holds
 * bytes, and the empty files `.NAME.N` hold inodes. The methods throw file system errors.
 */
import { isDiskError, isOutOfSpace } from '@kavka/kernel'
import type { FileSystem, Random } from '@kavka/kernel'
import { removeAuxiliaryFile, truncateAuxiliaryFile } from '../files/auxiliary-files.ts'

/** A write also needs blocks for directory entries and extents. */
const OVERHEAD_BYTES = 16 * 1024
const DISK_SHARE_MAX = 1 / 32
const INODE_SHARE_MAX = 1 / 16
/** Random bytes take their space also on a file system that compresses. */
const PATTERN_BYTES = 128 * 1024

export interface Room {
  readonly bytes: number
  readonly inodes: number
}

export interface ReservePorts {
  readonly fs: FileSystem
  readonly random: Random
  /** Receives the disk error of a background sync, unless it is a lack of space. */
  syncFailed?(error: unknown): void
}

/** Limits a reserve on a small disk. A file system that does not count its inodes needs none. */
export function affordable({ bytes, inodes }: Room, disk: ReturnType<FileSystem['space']>): Room {
  return {
    bytes: Math.min(bytes, Math.floor(disk.totalBytes * DISK_SHARE_MAX)),
    inodes: Math.min(inodes, Math.floor((disk.totalInodes ?? 0) * INODE_SHARE_MAX)),
  }
}

export class SpaceReserve {
  readonly #directory: string
  readonly #name: string
  readonly #ports: ReservePorts
  /** The names of the empty files, once the directory has been listed. */
  #inodeFiles: string[] | null = null

  constructor(directory: string, name: string, ports: ReservePorts) {
    this.#directory = directory
    this.#name = name
    this.#ports = ports
  }

  get held(): Room {
    const { fs } = this.#ports
    return { bytes: fs.exists(this.#path) ? fs.sizeBytes(this.#path) : 0, inodes: this.#listInodeFiles().length }
  }

  /** Releases what the disk lacks for a write. Returns false if it has released nothing. */
  makeRoom({ bytes, inodes }: Room): boolean {
    const { usableBytes, freeInodes = Infinity } = this.#ports.fs.space(this.#directory)
    return this.#release({ bytes: bytes + OVERHEAD_BYTES - usableBytes, inodes: inodes - freeInodes })
  }

  /**
   * Releases space after a write has failed, more with each attempt. A quota can fail a write although the disk reports
   * free space. Returns false if the reserve is empty.
   */
  releaseAfterFailure({ bytes, inodes }: Room, attempt: number): boolean {
    const wanted = { bytes: bytes + OVERHEAD_BYTES * (2 ** attempt - 1), inodes: inodes * 2 ** attempt }
    return this.makeRoom(wanted) || this.#release({ ...wanted, bytes: wanted.bytes + OVERHEAD_BYTES })
  }

  /**
   * Grows the reserve to `size`. Returns false if the space does not suffice. It syncs in the background, because the
   * disk can fill up between a power failure and the next start. The content does not matter, so nothing awaits that.
   */
  growTo(size: Room): boolean {
    const { fs } = this.#ports
    const { held } = this
    if (held.bytes >= size.bytes && held.inodes >= size.inodes) return true
    try {
      const names = this.#listInodeFiles()
      for (let index = 0; names.length < size.inodes; index++) {
        const name = `.${this.#name}.${index}`
        if (names.includes(name)) continue
        fs.writeFile(`${this.#directory}/${name}`, '')
        names.push(name)
      }
      if (held.bytes < size.bytes) this.#extend(size.bytes - held.bytes)
      fs.syncDirectoryInBackground(this.#directory).catch(this.#syncFailed)
      return true
    } catch (error) {
      if (isOutOfSpace(error)) return false
      // The next call tries again.
      if (isDiskError(error) && ['EMFILE', 'ENFILE'].includes(error.code!)) return true
      throw error
    }
  }

  get #path(): string {
    return `${this.#directory}/${this.#name}`
  }

  #listInodeFiles(): string[] {
    return (this.#inodeFiles ??= this.#ports.fs
      .list(this.#directory)
      .filter((name) => name.startsWith(`.${this.#name}.`)))
  }

  #extend(bytes: number): void {
    const { fs, random } = this.#ports
    const pattern = random.bytes(Math.min(PATTERN_BYTES, bytes))
    const file = fs.open(this.#path, fs.exists(this.#path) ? 'read-write' : 'create')
    try {
      const pieces = []
      for (let left = bytes; left > 0; left -= pattern.length) pieces.push(pattern.subarray(0, left))
      file.writevSync(pieces, file.sizeBytes())
    } catch (error) {
      file.close()
      throw error
    }
    file
      .sync()
      .finally(() => file.close())
      .catch(this.#syncFailed)
  }

  readonly #syncFailed = (error: unknown): void => {
    if (!isDiskError(error)) throw error
    if (!isOutOfSpace(error)) this.#ports.syncFailed?.(error)
  }

  #release({ bytes, inodes }: Room): boolean {
    const { fs } = this.#ports
    const heldBytes = bytes > 0 ? this.held.bytes : 0
    if (heldBytes > 0) {
      const file = fs.open(this.#path, 'read-write')
      try {
        truncateAuxiliaryFile(file, Math.max(0, heldBytes - bytes))
      } finally {
        file.close()
      }
    }
    const names = inodes > 0 ? this.#listInodeFiles().splice(-inodes) : []
    for (const path of names.map((name) => `${this.#directory}/${name}`))
      if (fs.exists(path)) removeAuxiliaryFile(fs, path)
    return heldBytes > 0 || names.length > 0
  }
}
