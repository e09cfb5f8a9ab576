/**
 * Kernel file locks. They are released when the process exits, and they apply across containers that share a volume.
 * Node.js has no API for file locks, but its bundled SQLite takes such a lock for an exclusive transaction. The file
 * stays empty.
 */
import { DatabaseSync } from 'node:sqlite'
import type { LockFile } from '@kavka/storage'

const SQLITE_BUSY = 5

export const lockFile: LockFile = (path) => {
  let database: DatabaseSync | null = null
  try {
    database = new DatabaseSync(path)
    // SQLite opens a read-only file without an error, but takes no exclusive lock. The uncommitted write reveals that.
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE; PRAGMA user_version = 0')
  } catch (error) {
    database?.close()
    return (error as { readonly errcode?: number }).errcode === SQLITE_BUSY ? null : 'unavailable'
  }
  return () => database.close()
}
