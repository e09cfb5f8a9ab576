import type { File } from '@kavka/kernel'

/**
 * Represents a segment file that has disappeared. It reads as empty, so readers report the segment as corrupt and a
 * repair can replace it. Every change fails with `cause`, so nothing is acknowledged into it.
 */
export function missingFile(path: string, cause: Error): File {
  const fail = (): never => {
    throw cause
  }
  return {
    path,
    sizeBytes: () => 0,
    readSync: () => 0,
    read: () => Promise.resolve(0),
    writevSync: fail,
    truncateSync: fail,
    sync: () => Promise.reject(cause),
    syncSync: fail,
    close: () => {},
  }
}
