/** Stores the last key set (JWKS) of each endpoint, for a node that starts while the identity provider is down. */
import { hash } from 'node:crypto'
import { join } from 'node:path'
import { isDiskError, replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, Logger } from '@kavka/kernel'

export class StoredKeys {
  readonly #directory: string
  readonly #fs: FileSystem
  readonly #logger: Logger
  /** The documents that wait for `startWriting`, by URL. Null after that call. */
  #pending: Map<string, string> | null = new Map()

  constructor(directory: string, { fs, logger }: { readonly fs: FileSystem; readonly logger: Logger }) {
    this.#directory = directory
    this.#fs = fs
    this.#logger = logger
  }

  /** Returns null if there is no readable document. The next download replaces it. */
  read(url: string): string | null {
    try {
      return this.#fs.readFile(this.#pathOf(url)).toString()
    } catch (error) {
      if (!isDiskError(error)) throw error
      return null
    }
  }

  /** A failure is only logged, because the keys in memory still work. */
  write(url: string, document: string): void {
    if (this.#pending !== null) return void this.#pending.set(url, document)
    if (this.read(url) === document) return
    const path = this.#pathOf(url)
    try {
      replaceFileDurably(this.#fs, path, document)
    } catch (error) {
      if (!isDiskError(error)) throw error
      this.#logger.warn(`Failed to store the JWKS in ${path}: ${error.message}. The next download tries again`)
    }
  }

  /** Call this when the directory is known to be this node's, and is closed to other accounts. */
  startWriting(): void {
    const pending = this.#pending ?? []
    this.#pending = null
    for (const [url, document] of pending) this.write(url, document)
  }

  #pathOf(url: string): string {
    return join(this.#directory, `jwks-${hash('sha256', url)}.json`)
  }
}
