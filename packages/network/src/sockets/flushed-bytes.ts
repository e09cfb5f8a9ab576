import type { Socket } from 'node:net'

interface TcpHandle {
  readonly bytesWritten: number
  readonly writeQueueSize: number
}

/**
 * The bytes that the kernel has accepted from a TCP socket, or 0 after it has closed. Node's public counters change
 * only when a whole write completes, so they cannot tell a slow reader from a stalled one.
 */
export function flushedBytesOf(socket: Socket): number {
  const { _handle: handle } = socket as Socket & { readonly _handle: TcpHandle | null }
  return handle === null ? 0 : handle.bytesWritten - handle.writeQueueSize
}
