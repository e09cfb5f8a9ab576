/**
 * Converts the log directory IDs of replicas. A cluster has few directories but millions of replicas, so all replicas
 * in a directory share one string in the metadata image.
 */
import { uuidToBytes } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { uuid } from '../wire-uuid.ts'

/** The cache is emptied at this size, which drops the IDs of replaced disks. */
const DIRECTORIES_MAX = 16_384

interface Directory {
  readonly id: Uuid
  readonly bytes: Uint8Array
}

const known = new Map<Uuid, Directory>()

function directoryOf(id: Uuid): Directory {
  let directory = known.get(id)
  if (directory === undefined) {
    if (known.size === DIRECTORIES_MAX) known.clear()
    known.set(id, (directory = { id, bytes: uuidToBytes(id) }))
  }
  return directory
}

export function directoryFromWire(bytes: Uint8Array): Uuid {
  return directoryOf(uuid(bytes)).id
}

/** The caller must not modify the result. */
export function directoryToWire(id: Uuid): Uint8Array {
  return directoryOf(id).bytes
}
