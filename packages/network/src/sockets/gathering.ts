import type { Socket } from 'node:net'
import { flushedBytesOf } from './flushed-bytes.ts'
import type { ClientSocket } from './net.ts'

/** Lets a socket send the writes of one tick in one system call. `transport` is the socket below a TLS socket. */
export function gathering(socket: Socket, transport = socket): ClientSocket {
  let isCorked = false
  const release = (): void => {
    isCorked = false
    socket.uncork()
  }
  const gather = (): void => {
    if (isCorked) return
    isCorked = true
    socket.cork()
    process.nextTick(release)
  }
  return Object.assign(socket, { gather, flushedBytes: () => flushedBytesOf(transport) })
}
