/** The `Net` implementation that uses real sockets. */
import { lookup } from 'node:dns/promises'
import { connect, createServer, Socket } from 'node:net'
import type { Server } from 'node:net'
import { ADDRESS_ATTEMPTS, assert } from '@kavka/kernel'
import { fetchText } from '@kavka/security'
import { descriptorsMax } from './descriptor-limit.ts'
import { gathering } from './gathering.ts'
import type { BindAddress, Net, PortServer } from './net.ts'
import { createHttpServer } from './http-server.ts'
import { terminateTls } from './tls-termination.ts'
import { askForPort, offerPort } from './yielded-port.ts'

/** The HTTP server's connection limit, and its share of the file descriptors. */
const HTTP_CONNECTIONS_MAX = 250
const HTTP_SHARE = 1 / 32
const SERVICE_CONNECTIONS_MAX = 4_096
const SERVICE_SHARE = 1 / 16

export const machineNet: Net = {
  createServer: (accept) =>
    portServerOf(
      createServer({ noDelay: true, keepAlive: true }, (socket) =>
        accept(gathering(Object.assign(socket, { destroySoon }))),
      ),
      () => {},
    ),
  createHttpServer: (answer, tls = null, purpose = 'node', onAccept) => {
    const { bound, connections } = createHttpServer(
      { connectionsMax: purpose === 'node' ? httpConnectionsMax() : serviceConnectionsMax() },
      { answer, tls: tls && { secure: (socket, outcome) => tls.secure(gathering(socket), outcome) } },
    )
    if (onAccept !== undefined) bound.on('connection', onAccept)
    return portServerOf(bound, () => connections.cut())
  },
  connect: ({ host, port }) => gathering(connect({ host, port, noDelay: true, ...ADDRESS_ATTEMPTS })),
  terminateTls,
  fetchText,
  lookUp: (host) => lookup(host, { all: true }),
  offerPort,
  askForPort,
}

/** If both directions are complete, a shutdown before the close only costs a system call and an event-loop tick. */
function destroySoon(this: Socket): void {
  if (this.readableEnded && this.writableLength === 0) this.destroy()
  else Socket.prototype.destroySoon.call(this)
}

export function httpConnectionsMax(): number {
  return Math.min(HTTP_CONNECTIONS_MAX, Math.ceil(descriptorsMax() * HTTP_SHARE))
}

function serviceConnectionsMax(): number {
  return Math.min(SERVICE_CONNECTIONS_MAX, Math.ceil(descriptorsMax() * SERVICE_SHARE))
}

function portServerOf(server: Server, cutConnections: () => void): PortServer {
  let tell: (error: Error) => void = () => {}
  server.on('error', (error) => {
    if (server.listening) tell(error)
  })
  return {
    get port() {
      const address = server.address()
      assert(address !== null && typeof address === 'object', 'the server is bound')
      return address.port
    },
    listen: ({ host, port, backlog }: BindAddress, onError: (error: Error) => void) =>
      new Promise((resolve, reject) => {
        server.once('error', reject)
        server.listen({ port, ...(backlog === undefined ? {} : { backlog }), ...(host === '' ? {} : { host }) }, () => {
          server.off('error', reject)
          tell = onError
          resolve()
        })
      }),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve())
        cutConnections()
      }),
  }
}
