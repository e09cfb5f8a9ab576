/** Asks the operating system whether another process has read what this one wrote to a pipe or socket. */
import { fstatSync } from 'node:fs'
import { loadFfi } from '@kavka/kernel'

/** `abandoned`: the reader has exited, and left bytes unread. */
export type PipeState = 'read' | 'unread' | 'abandoned'

const LINUX_FIONREAD = 0x541bn
const LINUX_SIOCOUTQ = 0x5411n
const POLLOUT = 4
const POLLERR = 8
const POLLHUP = 16

/** Returns null if the platform cannot tell. */
export function pipeStateOf(fd: number): (() => PipeState) | null {
  const isSocket = fstatSync(fd).isSocket()
  const isLinux = process.platform === 'linux'
  const ffi = isLinux || (process.platform === 'darwin' && !isSocket) ? loadFfi() : undefined
  if (ffi === undefined) return null
  const { functions } = ffi.dlopen(null, {
    ioctl: { arguments: ['i32', 'u64', 'buffer'], return: 'i32' },
    poll: { arguments: ['buffer', 'u64', 'i32'], return: 'i32' },
  })
  const count = Buffer.alloc(4)
  const polled = Buffer.alloc(8)
  polled.writeInt32LE(fd, 0)
  polled.writeInt16LE(POLLOUT, 4)
  const isEmpty = (): boolean =>
    isLinux
      ? functions.ioctl(fd, isSocket ? LINUX_SIOCOUTQ : LINUX_FIONREAD, count) === 0 && count.readInt32LE() === 0
      : fstatSync(fd).size === 0
  const hasEvent = (events: number): boolean =>
    functions.poll(polled, 1n, 0) === 1 && (polled.readInt16LE(6) & events) !== 0
  return () => {
    // A closed socket drops its unread bytes, and reports that as an error. A closed pipe keeps them.
    const isClosed = hasEvent(POLLERR | POLLHUP)
    if (!isEmpty()) return isClosed ? 'abandoned' : 'unread'
    return isSocket && hasEvent(POLLERR) ? 'abandoned' : 'read'
  }
}
