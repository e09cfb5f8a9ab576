import { once } from 'node:events'
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { ConnectionSecurity } from '@kavka/client'
import { testCaCertificate } from '@kavka/testkit'
import { authenticate } from './authenticate.ts'

const LENGTH_BYTES = 4
const ROOM_BYTES_MIN = 64 * 1024

export interface FrameListener {
  /** The frame has no length prefix, and is valid only during the call. An exception ends the connection. */
  frame(frame: Buffer): void
  failed(error: Error): void
}

/**
 * Opens a connection that receives all frames into one buffer, so that a response costs no allocation. With TLS, it
 * trusts only the CA of the test clusters.
 */
export async function openFrameSocket(
  { host, port }: { readonly host: string; readonly port: number },
  listener: FrameListener,
  security?: ConnectionSecurity,
): Promise<Socket> {
  let receiver = listener
  let memory = Buffer.allocUnsafeSlow(2 * ROOM_BYTES_MIN)
  let end = 0
  const received = (count: number): boolean => {
    end += count
    let at = 0
    let neededBytes = LENGTH_BYTES
    try {
      while (end - at >= LENGTH_BYTES && end - at >= (neededBytes = LENGTH_BYTES + memory.readInt32BE(at))) {
        receiver.frame(memory.subarray(at + LENGTH_BYTES, at + neededBytes))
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
  const options = { host, port, onread: { buffer: () => memory.subarray(end), callback: received } }
  const socket = security?.tls ? connectTls({ ...options, ca: testCaCertificate }) : connect(options)
  await once(socket, security?.tls ? 'secureConnect' : 'connect')
  socket.setNoDelay(true)
  socket.on('error', (error) => receiver.failed(error))
  socket.on('end', () => receiver.failed(new Error(`${host}:${port} closed the connection`)))
  if (security?.login) {
    await authenticate(security.login, (request) => {
      socket.write(request)
      return new Promise((resolve, reject) => {
        receiver = { frame: (frame) => resolve(Buffer.from(frame)), failed: reject }
      })
    })
    receiver = listener
  }
  return socket
}
