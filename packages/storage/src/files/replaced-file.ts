/** A small file that is replaced atomically. A crash leaves either the old or the new content. */
import { replaceFileDurably } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'

export class ReplacedFile {
  readonly path: string
  readonly #fs: FileSystem
  /** Counts replacements, so that a slow one in the background never undoes a later one. */
  #version = 0
  /** The content last written by this process. Writing the same content again is skipped. */
  #content: string | null = null
  /** The running syncs of the temporary file. Each replacement closes its file as soon as its sync has ended. */
  readonly #syncs = new Map<File, Promise<void>>()

  constructor(path: string, dependencies: { readonly fs: FileSystem }) {
    this.path = path
    this.#fs = dependencies.fs
  }

  /** True if this process has started or completed a replacement. */
  get wasReplaced(): boolean {
    return this.#version > 0
  }

  /** Stops a replacement in the background. Call this before the directory is renamed or removed. */
  cancel(): void {
    this.#version++
  }

  /** The file is durable when this returns. */
  replace(content: string): void {
    this.#version++
    if (content === this.#content) return
    this.#content = null
    replaceFileDurably(this.#fs, this.path, content)
    this.#content = content
  }

  /**
   * Does not block the event loop. The file is durable when the promise resolves, unless a later replacement superseded
   * it.
   */
  async replaceInBackground(content: string): Promise<void> {
    const version = ++this.#version
    if (content === this.#content) return
    const temporary = `${this.path}.next.tmp`
    this.#fs.writeFile(temporary, content)
    const file = this.#fs.open(temporary, 'read-write')
    try {
      const synced = file.sync()
      this.#syncs.set(file, synced)
      await synced
    } finally {
      this.#syncs.delete(file)
      file.close()
    }
    // A superseded replacement may still sync the same file, and a Windows drive cannot replace an open file.
    if (version === this.#version && this.#syncs.size > 0) await Promise.allSettled(this.#syncs.values())
    if (version !== this.#version) return
    this.#content = null
    this.#fs.rename(temporary, this.path, 'replace')
    await this.#fs.syncDirectoryInBackground(this.path.slice(0, Math.max(1, this.path.lastIndexOf('/'))))
    if (version === this.#version) this.#content = content
  }
}
