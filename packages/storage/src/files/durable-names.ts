/**
 * Syncs the entries of a directory. LevelDB syncs the content of a new log file, but does not sync the directory until
 * it writes the next manifest. A power failure between the two syncs could lose the file.
 */
import type { FileSystem } from '@kavka/kernel'

export class DurableNames {
  readonly #directory: string
  readonly #fs: Pick<FileSystem, 'list' | 'syncDirectoryInBackground'>
  #synced: ReadonlySet<string> = new Set()

  constructor(directory: string, { fs }: { readonly fs: Pick<FileSystem, 'list' | 'syncDirectoryInBackground'> }) {
    this.#directory = directory
    this.#fs = fs
  }

  /** Resolves to the current directory entries when they are durable. It syncs only if there are new entries. */
  async sync(): Promise<readonly string[]> {
    const names = this.#fs.list(this.#directory)
    if (names.every((name) => this.#synced.has(name))) return names
    await this.#fs.syncDirectoryInBackground(this.#directory)
    this.#synced = new Set(names)
    return names
  }
}
