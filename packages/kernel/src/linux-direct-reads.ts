/** Sequential reads with O_DIRECT, which needs aligned positions, lengths and memory. */
import { closeSync, constants, openSync, readSync } from 'node:fs'
import { isDiskError } from './file-system.ts'
import type { DirectFile, DirectReads } from './file-system.ts'

declare const WebAssembly: { Memory: new (pages: { initial: number }) => { readonly buffer: ArrayBuffer } }

/** The size of a WebAssembly page, which is also a multiple of all block sizes. */
const ALIGNMENT_BYTES = 64 * 1024
/** The kernel does not read ahead, but it splits a large read into concurrent requests. */
const WINDOW_BYTES = 8 * 1024 * 1024

let spareWindow: WeakRef<Buffer> | null = null

export const linuxDirectReads: DirectReads = {
  bytesMin: 1024 * 1024,
  open(path) {
    const window = takeWindow()
    const descriptor = window && unlessDiskError(() => openSync(path, constants.O_RDONLY | constants.O_DIRECT))
    if (window === null || descriptor === null) return null
    const file = new WindowedFile(descriptor, window)
    if (rejectsUnalignedRead(descriptor, window)) return file
    file.close()
    return null
  },
}

class WindowedFile implements DirectFile {
  readonly #descriptor: number
  readonly #window: Buffer
  #start = 0
  #end = 0

  constructor(descriptor: number, window: Buffer) {
    this.#descriptor = descriptor
    this.#window = window
  }

  readSync(target: Buffer, targetOffset: number, length: number, position: number): number {
    let done = 0
    while (done < length) {
      const at = position + done
      // The caller's next read can begin within this one, so the window moves before it runs out.
      if (at < this.#start || position + length > this.#end) this.#moveTo(at)
      const end = Math.min(position + length, this.#end)
      if (end <= at) break
      done += this.#window.copy(target, targetOffset + done, at - this.#start, end - this.#start)
    }
    return done
  }

  close(): void {
    spareWindow = new WeakRef(this.#window)
    closeSync(this.#descriptor)
  }

  #moveTo(position: number): void {
    this.#start = position - (position % ALIGNMENT_BYTES)
    const read = unlessDiskError(() => readSync(this.#descriptor, this.#window, 0, WINDOW_BYTES, this.#start))
    this.#end = this.#start + (read ?? 0)
  }
}

/** WebAssembly has the only aligned memory in Node.js. It is unavailable with `--jitless` or a low `ulimit -v`. */
function takeWindow(): Buffer | null {
  const spare = spareWindow?.deref()
  spareWindow = null
  try {
    return spare ?? Buffer.from(new WebAssembly.Memory({ initial: WINDOW_BYTES / ALIGNMENT_BYTES }).buffer)
  } catch {
    return null
  }
}

/** Some file systems accept O_DIRECT and still use the page cache. They then need no alignment. */
function rejectsUnalignedRead(descriptor: number, window: Buffer): boolean {
  try {
    readSync(descriptor, window, 0, 1, 1)
    return false
  } catch (error) {
    return isDiskError(error) && error.code === 'EINVAL'
  }
}

/** The caller then uses an ordinary read, which reports a lasting error. */
function unlessDiskError(call: () => number): number | null {
  try {
    return call()
  } catch (error) {
    if (isDiskError(error)) return null
    throw error
  }
}
