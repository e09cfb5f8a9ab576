/**
 * A TCP socket that reads into a buffer that all such sockets of the thread share. An ordinary socket allocates memory
 * for each read, which makes V8 run full garbage collections while a consumer catches up.
 */
import { connect } from 'node:net'
import type { Socket, TcpNetConnectOpts } from 'node:net'

const READ_BYTES = 256 * 1024

let readBuffer: Buffer | undefined

/** A chunk of its `data` event is valid only during the event. The socket cannot be read as a stream, or start TLS. */
export function connectPlain(options: TcpNetConnectOpts, onConnect?: () => void): Socket {
  const buffer = (readBuffer ??= Buffer.allocUnsafeSlow(READ_BYTES))
  const callback = (count: number): boolean => {
    socket.emit('data', buffer.subarray(0, count))
    return true
  }
  const socket = connect({ ...options, onread: { buffer, callback } }, onConnect)
  return socket
}

/** Returns a copy if the next read would overwrite the bytes. */
export function lasting(bytes: Buffer): Buffer {
  return bytes.buffer === readBuffer?.buffer ? Buffer.from(bytes) : bytes
}
