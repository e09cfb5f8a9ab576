import { connect, createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'

/** The proxy stops reading while this much is delayed in one direction. It allows 320 MB/s at a latency of 100 ms. */
const WINDOW_BYTES = 16 * 2 ** 20

/** `reset` ends every connection. `silent` accepts data and never responds. */
export type Outage = 'reset' | 'silent'

/** A TCP proxy on loopback that adds latency or an outage. It runs on the caller's event loop. */
export class StoreProxy {
  /** The added round-trip time. */
  latencyMs = 0
  #outage: Outage | null = null
  readonly #sockets = new Set<Socket>()
  readonly #server = createServer({ noDelay: true }, (client) => this.#accept(client))
  readonly #targetPort: number

  private constructor(targetPort: number) {
    this.#targetPort = targetPort
  }

  static start(targetPort: number): Promise<StoreProxy> {
    const proxy = new StoreProxy(targetPort)
    return new Promise((resolve) => proxy.#server.listen(0, '127.0.0.1', () => resolve(proxy)))
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Null ends the outage. The connections of a silent outage have lost data, so they are closed then. */
  setOutage(outage: Outage | null): void {
    if (outage === this.#outage) return
    this.#outage = outage
    if (outage !== 'silent') for (const socket of this.#sockets) socket.destroy()
  }

  close(): void {
    this.setOutage('reset')
    this.#server.close()
  }

  #accept(client: Socket): void {
    if (this.#outage === 'reset') return void client.destroy()
    const server = connect({ host: '127.0.0.1', port: this.#targetPort, noDelay: true })
    this.#forward(client, server)
    this.#forward(server, client)
  }

  #forward(from: Socket, to: Socket): void {
    const delayed: { readonly dueMs: number; readonly chunk: Buffer | null }[] = []
    let delayedBytes = 0
    let timer: NodeJS.Timeout | undefined
    const flush = (): void => {
      timer = undefined
      while (delayed.length > 0 && delayed[0]!.dueMs <= performance.now()) {
        const { chunk } = delayed.shift()!
        delayedBytes -= chunk?.length ?? 0
        if (this.#outage === 'silent' || !to.writable) continue
        if (chunk === null) to.end()
        else to.write(chunk)
      }
      if (delayed.length > 0) timer = setTimeout(flush, Math.max(1, delayed[0]!.dueMs - performance.now()))
      regulate()
    }
    const regulate = (): void => {
      if (delayedBytes + to.writableLength > WINDOW_BYTES) from.pause()
      else from.resume()
    }
    const delay = (chunk: Buffer | null): void => {
      delayed.push({ dueMs: performance.now() + this.latencyMs / 2, chunk })
      delayedBytes += chunk?.length ?? 0
      if (timer === undefined) flush()
      else regulate()
    }
    this.#sockets.add(from)
    from.on('data', delay).on('error', () => {})
    from.on('close', () => {
      this.#sockets.delete(from)
      delay(null)
    })
    to.on('drain', regulate)
  }
}
