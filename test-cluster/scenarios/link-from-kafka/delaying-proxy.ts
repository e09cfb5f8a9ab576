/** A TCP proxy on loopback that delays data in both directions. It models neither packet loss nor TCP's own window. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import type { Socket } from 'node:net'

export interface DelayingProxyOptions {
  readonly port: number
  readonly targetPort: number
  readonly roundTripMs: number
}

/** Resolves with a function that closes the proxy. */
export async function startDelayingProxy({ port, targetPort, roundTripMs }: DelayingProxyOptions): Promise<() => void> {
  const sockets = new Set<Socket>()
  const server = createServer({ noDelay: true }, (client) => {
    const target = connect({ host: '127.0.0.1', port: targetPort, noDelay: true })
    sockets.add(client).add(target)
    forward(client, target, roundTripMs / 2)
    forward(target, client, roundTripMs / 2)
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
}

/** Timers with the same delay run in order. The proxy stops reading while the receiver does not read. */
function forward(from: Socket, to: Socket, delayMs: number): void {
  from.on('data', (chunk: Buffer) => {
    setTimeout(() => {
      to.write(chunk)
      if (to.writableLength > 4 * 1024 * 1024) from.pause()
    }, delayMs)
  })
  to.on('drain', () => from.resume())
  from.on('error', () => from.destroy())
  from.on('close', () => setTimeout(() => to.end(), delayMs))
}
