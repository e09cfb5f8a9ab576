/** Writes the responses of one connection to its socket, and accounts for their memory until they are sent. */
import type { ClientSocket } from '../sockets/net.ts'
import type { ResponseMemory } from './memory/response-memory.ts'

export class ResponseWriter {
  readonly #socket: ClientSocket
  readonly #memory: ResponseMemory
  readonly #unsentBytesMax: number
  readonly #onAllSent: () => void

  constructor(socket: ClientSocket, memory: ResponseMemory, unsentBytesMax: number, onAllSent: () => void) {
    this.#socket = socket
    this.#memory = memory
    this.#unsentBytesMax = unsentBytesMax
    this.#onAllSent = onAllSent
  }

  /** Whether further requests must wait until the peer has read its responses. */
  get isBehind(): boolean {
    return this.#socket.writableLength > this.#unsentBytesMax || this.#memory.isBacklogged
  }

  /**
   * Batches the responses of one tick into a vectored write. A single response is written immediately if nothing else
   * is queued. Returns the size of the response.
   */
  write(buffers: readonly Buffer[], isMoreQueued: boolean, sent: (() => void) | undefined): number {
    const socket = this.#socket
    if (buffers.length > 1 || isMoreQueued) socket.gather()
    let bytes = 0
    for (const buffer of buffers) bytes += buffer.length
    this.#memory.written(bytes)
    const last = buffers.length - 1
    for (let index = 0; index < last; index++) socket.write(buffers[index]!)
    socket.write(buffers[last]!, this.#whenSent(bytes, sent))
    return bytes
  }

  /** `sent` is not called after an error, because an unfinished write may still reference the buffers. */
  #whenSent(bytes: number, sent: (() => void) | undefined): (error?: Error | null) => void {
    return (error) => {
      this.#memory.sent(bytes)
      if (error !== undefined && error !== null) return
      sent?.()
      if (this.#memory.unsentBytes === 0) this.#onAllSent()
    }
  }
}
