/** A listener for tests and benchmarks that detects HTTP/2 and passes it to the endpoint, as a broker does. */
import { createServer } from 'node:net'
import type { Server, Socket } from 'node:net'
import type { NodeId } from '@kavka/protocol'
import type { AllowedServices, GrpcEndpoint } from '../grpc-endpoint.ts'

export interface LoopbackListener {
  readonly port: number
  close(): Promise<void>
}

/** `proven` is the node ID that every connection has authenticated with. */
export async function listenOnLoopback(
  { allowed, port = 0, proven = null }: { allowed: AllowedServices; port?: number; proven?: NodeId | null },
  endpoint: GrpcEndpoint,
): Promise<LoopbackListener> {
  const server = createServer((socket) => sniff(socket, () => endpoint.accept(socket, allowed, proven)))
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, '127.0.0.1', resolve)
  })
  return { port: portOf(server), close: () => closeAll(server, endpoint) }
}

function sniff(socket: Socket, accept: () => void): void {
  socket.on('error', () => {})
  socket.once('data', (chunk: Buffer) => {
    socket.pause()
    socket.unshift(chunk)
    if (chunk.subarray(0, 4).toString('latin1') === 'PRI ') accept()
    else socket.destroy()
  })
}

function portOf(server: Server): number {
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('not listening on TCP')
  return address.port
}

function closeAll(server: Server, endpoint: GrpcEndpoint): Promise<void> {
  endpoint.close()
  return new Promise((resolve) => {
    server.close(() => resolve())
  })
}
