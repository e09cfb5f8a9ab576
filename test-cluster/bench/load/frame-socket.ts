import { once } from 'node:events'
import { connect } from 'node:net'
import type { Socket } from 'node:net'

const LENGTH_BYTES = 4
const ROOM_BYTES_MIN = 64 * 1024

export interface FrameListener {
  /** The frame has no length prefix, and is valid only during the call. An exception ends the connection. */
  frame(frame: Buffer): void
  failed(error: Error): void
}

/** Opens a plaintext connection that receives all frames into one buffer, so that a response costs no allocation. */
export async function openFrameSocket(
  { host, port }: { readonly host: string; readonly port: number },
  listener: FrameListener,
): Promise<Socket> {
  let memory = Buffer.allocUnsafeSlow(2 * ROOM_BYTES_MIN)
  let end = 0
  const received = (count: number): boolean => {
    end += count
    let at = 0
    let neededBytes = LENGTH_BYTES
    try {
      while (end - at >= LENGTH_BYTES && end - at >= (neededBytes = LENGTH_BYTES + memory.readInt32BE(at))) {
        listener.frame(memory.subarray(at + LENGTH_BYTES, at + neededBytes))
        at += neededBytes
      }
    } catch (error) {
      socket.destroy(error as Error)
    }
    const target = neededBytes + ROOM_BYTES_MIN > memory.length ? Buffer.allocUnsafeSlow(2 * neededBytes) : memory
    if (at > 0 || target !== memory) memory.copy(target, 0, at, end)
    memory = target
    end -= at
    return true
  }
  const socket = connect({
    host,
    port,
    noDelay: true,
    onread: { buffer: () => memory.subarray(end), callback: received },
  })
  await once(socket, 'connect')
  socket.on('error', (error) => listener.failed(error))
  socket.on('end', () => listener.failed(new Error(`${host}:${port} closed the connection`)))
  return socket
}
