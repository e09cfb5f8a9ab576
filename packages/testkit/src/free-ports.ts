/** Allocates ports for test servers. */
import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { createServer } from 'node:net'

/** Below the ephemeral port range, so that an outgoing connection cannot take the port of a restarting node. */
const PORT_MIN = 14_000
const PORT_MAX = 32_000

/** Returns unused ports. No other call returns them, in any process, until this process exits. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) {
    const port = 2 * randomInt(PORT_MIN / 2, PORT_MAX / 2)
    if ((await reservePort(port)) && (await isFree(port))) ports.push(port)
  }
  return ports
}

/**
 * A server's port is unbound before its start and during a restart. The lock is a UDP socket, which the kernel releases
 * with the process. It uses the next, odd number, because the host probe expects the node's own UDP port to be closed.
 */
function reservePort(port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const lock = createSocket('udp4').unref()
    lock.once('error', (error: NodeJS.ErrnoException) =>
      lock.close(() => (error.code === 'EADDRINUSE' ? resolve(false) : reject(error))),
    )
    lock.bind({ port: port + 1, address: '127.0.0.1', exclusive: true }, () => resolve(true))
  })
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
