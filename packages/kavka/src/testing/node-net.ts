/**
 * The sockets of one test node. Clients in any process connect to real local ports. Nodes communicate in memory, so the
 * controller listener is not bound.
 */
import { machineNet } from '@kavka/network'
import type { ClientSocket, Net, PortServer } from '@kavka/network'

/** Lower port numbers are placeholders and are never bound. */
const REAL_PORT_MIN = 1_024

export class NodeNet implements Net {
  readonly #sockets = new Set<ClientSocket>()
  readonly #servers = new Set<PortServer>()
  #held: (() => void)[] | null = null
  #isCut = false
  /** The HTTP port is bound only for the console and the HTTP services. */
  servesHttp = false
  readonly lookUp: Net['lookUp'] = machineNet.lookUp
  readonly connect: Net['connect'] = machineNet.connect

  createServer(accept: (socket: ClientSocket) => void): PortServer {
    return this.#track(machineNet.createServer((socket) => this.#accept(socket, accept)))
  }

  #track(real: PortServer): PortServer {
    let unboundPort: number | null = null
    let bound: Promise<void> = Promise.resolve()
    const server: PortServer = {
      get port() {
        return unboundPort ?? real.port
      },
      listen: async (address, onError) => {
        if (address.port > 0 && address.port < REAL_PORT_MIN) unboundPort = address.port
        else if (!this.#isCut) await (bound = real.listen(address, onError))
      },
      close: async () => {
        // Wait for a pending bind, or the port would stay open.
        await bound.catch(() => {})
        if (unboundPort === null) await real.close()
      },
    }
    this.#servers.add(server)
    return server
  }

  createHttpServer(answer: Parameters<Net['createHttpServer']>[0]): PortServer {
    if (!this.servesHttp) return { port: 0, listen: () => Promise.resolve(), close: () => Promise.resolve() }
    return this.#track(
      machineNet.createHttpServer(async (request) => {
        const held = this.#held
        if (held !== null) await new Promise<void>((resolve) => void held.push(resolve))
        return answer(request)
      }),
    )
  }

  offerPort(): null {
    return null
  }

  askForPort(): Promise<boolean> {
    return Promise.resolve(false)
  }

  /** Closes all sockets, as the kernel does when a process exits. */
  async cut(): Promise<void> {
    this.#isCut = true
    for (const socket of this.#sockets) socket.destroy()
    await Promise.all(Array.from(this.#servers, (server) => server.close()))
  }

  get isPaused(): boolean {
    return this.#held !== null
  }

  /** Simulates a paused process: connections are accepted but not read. */
  pause(): void {
    this.#held ??= []
    for (const socket of this.#sockets) socket.pause()
  }

  resume(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const socket of this.#sockets) socket.resume()
    for (const accept of held) accept()
  }

  #accept(socket: ClientSocket, accept: (socket: ClientSocket) => void): void {
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
    socket.on('error', () => {})
    if (this.#held === null) accept(socket)
    else this.#held.push(() => accept(socket))
  }
}
