/**
 * Keeps the write position of a store in files. It writes in the background and syncs only on request, so a file may
 * be behind the store. It is never ahead, because the caller reports only durable positions.
 */
import { constants } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { isDiskError, nodeFileSystem } from '@kavka/kernel'
import { formatPosition, logNameOf, NO_POSITION } from './write-position.ts'
import type { WritePosition } from './write-position.ts'

type LogEnd = Pick<WritePosition, 'logNumber' | 'sizeBytes'>

const CHUNK_BYTES = 2 ** 20

export class PositionRecorder {
  readonly #directory: string
  readonly #identity: string | null
  readonly #paths: readonly string[]
  #position = NO_POSITION
  /** The newest durable end that no task has started to record. */
  #pending: LogEnd | null = null
  #lastTask: Promise<void> = Promise.resolve()

  constructor(directory: string, paths: readonly string[]) {
    this.#directory = directory
    this.#identity = nodeFileSystem.identityOf(directory)
    this.#paths = paths
  }

  /** False if the path of the store leads to another directory, as after a mount. Throws file system errors. */
  get isInPlace(): boolean {
    return nodeFileSystem.identityOf(this.#directory) === this.#identity
  }

  /** The log must be durable up to `end`, including its name. */
  advance(end: LogEnd): void {
    if (this.#pending === null) this.#enqueue(() => this.#recordPending())
    this.#pending = end
  }

  /** Resolves when the files have the newest position on the disk, unless the disk has failed to store it. */
  sync(): Promise<void> {
    this.#enqueue(() => this.#write('synced'))
    return this.#lastTask
  }

  #enqueue(task: () => Promise<void>): void {
    this.#lastTask = this.#lastTask.then(task)
  }

  async #recordPending(): Promise<void> {
    const end = this.#pending!
    this.#pending = null
    if (end.logNumber !== this.#position.logNumber) this.#position = { ...NO_POSITION, logNumber: end.logNumber }
    await this.#extendChecksum(end.sizeBytes).catch(ignoreDiskError)
    await this.#write('cached')
  }

  async #extendChecksum(endBytes: number): Promise<void> {
    const log = await open(join(this.#directory, logNameOf(this.#position.logNumber)))
    try {
      while (this.#position.sizeBytes < endBytes) {
        const { logNumber, sizeBytes, checksum } = this.#position
        const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, endBytes - sizeBytes))
        const { bytesRead } = await log.read(chunk, 0, chunk.length, sizeBytes)
        if (bytesRead < chunk.length) return
        this.#position = { logNumber, sizeBytes: sizeBytes + bytesRead, checksum: crc32(chunk, checksum) }
      }
    } finally {
      await log.close()
    }
  }

  async #write(durability: 'cached' | 'synced'): Promise<void> {
    const content = formatPosition(this.#position)
    for (const path of this.#paths) {
      try {
        if (this.isInPlace) await overwrite(path, content, durability)
      } catch (error) {
        ignoreDiskError(error)
      }
    }
  }
}

/** Opens the file each time, so that a removed file comes back. */
async function overwrite(path: string, content: Buffer, durability: 'cached' | 'synced'): Promise<void> {
  const file = await open(path, constants.O_WRONLY | constants.O_CREAT)
  try {
    await file.write(content, 0, content.length, 0)
    if (durability === 'cached') return
    await file.truncate(content.length)
    await file.datasync()
  } finally {
    await file.close()
  }
}

/** An older position is still true, and the next write tries again. The store reports a failed disk itself. */
function ignoreDiskError(error: unknown): void {
  if (!isDiskError(error)) throw error
}
