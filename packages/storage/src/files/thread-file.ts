/** The entry point of a worker thread. After an upgrade on disk, a new thread would run another version's code. */
import { statSync } from 'node:fs'
import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'

export class ThreadFile {
  readonly #url: URL
  readonly #loadedIdentity: string | null

  /** The file is next to the module at `moduleUrl`, with the same extension (source or build). */
  constructor(name: string, moduleUrl: string) {
    this.#url = new URL(`./${name}${extname(moduleUrl)}`, moduleUrl)
    this.#loadedIdentity = this.#identity()
  }

  get isUnchanged(): boolean {
    return this.#identity() === this.#loadedIdentity
  }

  start(): Worker {
    return new Worker(this.#url)
  }

  #identity(): string | null {
    const stats = statSync(this.#url, { throwIfNoEntry: false })
    return stats === undefined ? null : `${stats.ino} ${stats.size} ${stats.ctimeMs}`
  }
}
