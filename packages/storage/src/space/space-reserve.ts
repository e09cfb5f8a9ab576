/**
 * Disk space that a node holds so that it can still write when any program has filled the disk. The file `NAME` holds
 * bytes, and the empty files `.NAME.N` hold inodes.
 */
import { isDiskError, isOutOfSpace, isResourceShortage } from '@kavka/kernel'
import type { FileSystem, FileSystemSpace, Random } from '@kavka/kernel'
import { removeAuxiliaryFile, truncateAuxiliaryFile } from '../files/auxiliary-files.ts'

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
  /** Receives the errors that indicate a failed disk. */
  diskFailed?(error: unknown): void
}

/** Limits a reserve on a small disk. A file system that does not count its inodes needs none. */
export function affordable({ bytes, inodes }: Room, disk: FileSystemSpace): Room {
  return {
    bytes: Math.min(bytes, Math.floor(disk.totalBytes * DISK_SHARE_MAX)),
    inodes: Math.min(inodes, Math.floor((disk.totalInodes ?? 0) * INODE_SHARE_MAX)),
  }
}

export class SpaceReserve {
  readonly #directory: string
  readonly #name: string
  readonly #path: string
  readonly #ports: ReservePorts
  readonly #inodeFiles: string[]
  #bytes = 0

  /** Takes over the files of an earlier process. Throws file system errors. */
  constructor(directory: string, name: string, ports: ReservePorts) {
    this.#directory = directory
    this.#name = name
    this.#path = `${directory}/${name}`
    this.#ports = ports
    this.#inodeFiles = ports.fs.list(directory).filter((file) => file.startsWith(`.${name}.`))
    this.recount()
  }

  get held(): Room {
    return { bytes: this.#bytes, inodes: this.#inodeFiles.length }
  }

  /** Throws file system errors. */
  disk(): FileSystemSpace {
    return this.#ports.fs.space(this.#directory)
  }

  /** Notices a reserve that somebody has deleted. */
  recount(): void {
    const { fs } = this.#ports
    try {
      this.#bytes = fs.exists(this.#path) ? fs.sizeBytes(this.#path) : 0
    } catch (error) {
      this.#failed(error)
    }
  }

  /** Frees as much of `lack` as it holds, and returns the rest. */
  release(lack: Room): Room {
    const { fs } = this.#ports
    if (lack.bytes > 0) this.recount()
    const before = this.held
    try {
      if (lack.bytes > 0 && before.bytes > 0) this.#truncate(Math.max(0, before.bytes - lack.bytes))
      for (const name of lack.inodes > 0 ? this.#inodeFiles.splice(-lack.inodes) : [])
        if (fs.exists(`${this.#directory}/${name}`)) removeAuxiliaryFile(fs, `${this.#directory}/${name}`)
    } catch (error) {
      this.#failed(error)
    }
    const { bytes, inodes } = this.held
    return { bytes: lack.bytes - (before.bytes - bytes), inodes: lack.inodes - (before.inodes - inodes) }
  }

  /**
   * Grows the reserve to `size`. Returns false if the space does not suffice. It syncs in the background, because the
   * disk can fill up between a power failure and the next start. The content does not matter, so nothing awaits that.
   */
  growTo(size: Room): boolean {
    const { fs } = this.#ports
    const names = this.#inodeFiles
    this.recount()
    if (this.#bytes >= size.bytes && names.length >= size.inodes) return true
    try {
      for (let index = 0; names.length < size.inodes; index++) {
        const name = `.${this.#name}.${index}`
        if (names.includes(name)) continue
        fs.writeFile(`${this.#directory}/${name}`, '')
        names.push(name)
      }
      if (this.#bytes < size.bytes) this.#extend(size.bytes - this.#bytes)
      fs.syncDirectoryInBackground(this.#directory).catch(this.#failed)
      return true
    } catch (error) {
      this.#failed(error)
      return !isOutOfSpace(error)
    } finally {
      // A failed write can extend the file too.
      this.recount()
    }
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
      .catch(this.#failed)
  }

  #truncate(sizeBytes: number): void {
    const file = this.#ports.fs.open(this.#path, 'read-write')
    try {
      truncateAuxiliaryFile(file, sizeBytes)
      this.#bytes = sizeBytes
    } finally {
      file.close()
    }
  }

  readonly #failed = (error: unknown): void => {
    if (!isDiskError(error)) throw error
    if (!isResourceShortage(error)) this.#ports.diskFailed?.(error)
  }
}
