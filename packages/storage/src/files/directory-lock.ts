/**
 * Ensures that only one node uses a log directory. The `.lock` file names the process that holds the lock, and is
 * ignored if that process has exited. Processes in other containers are not visible, so the holder also takes a kernel
 * file lock on `.process-lock`. That lock also decides on hosts that cannot tell whether a process ID was reused.
 */
import { failure, success } from '@kavka/kernel'
import type { FileSystem, Result } from '@kavka/kernel'
import { readWithFiller, readWithFillerIfExists } from './bad-block-file.ts'
import { removeAuxiliaryFile } from './auxiliary-files.ts'

export const UNKNOWN = '?'

/** The processes of this host. Injected so that simulations can replace it. */
export interface Processes {
  /** The ID of this process. */
  readonly id: number
  readonly host: string
  /** Changes with every reboot of the host. Absent if the operating system does not tell. */
  readonly bootId?: string | undefined
  /**
   * Returns a token that distinguishes a process from later ones with the same ID, or null if it is not running. The
   * token is `UNKNOWN` if the operating system does not tell.
   */
  incarnation(id: number): string | null
}

/**
 * Takes an exclusive file lock that lasts until it is released or the process exits. Returns the unlock function, or
 * null if another process holds the lock.
 */
export type LockFile = (path: string) => (() => void) | null | 'unavailable'

export const withoutFileLock: LockFile = () => 'unavailable'

export interface LockPorts {
  /** The unwrapped file system. It is also the key for the locks that this process holds. */
  readonly disk: FileSystem
  readonly processes: Processes
  readonly lockFile: LockFile
}

const LOCK_FILE = '.lock'
/**
 * A separate file, because POSIX releases a lock when the process closes any descriptor of the file, and `.lock` is
 * opened repeatedly.
 */
const PROCESS_LOCK_FILE = '.process-lock'
/** The last word of `.lock` if its holder has no kernel lock. */
const NO_KERNEL_LOCK = 'no-kernel-lock'

/** A held lock cannot be distinguished from a file system without lock support. */
const UNLESS_REFUSED =
  '; if no other node is running, the file system does not support locks (for example, NFS without a lock service)'

/**
 * The locks that this process holds, per file system. The lock file cannot reveal a second holder in the same process.
 */
const heldPaths = new WeakMap<FileSystem, Map<string, number>>()

/** Returns the unlock function, or an error message if the directory is in use. */
export function lockDirectory(directory: string, { disk, processes, lockFile }: LockPorts): Result<() => void, string> {
  const path = `${directory}/${LOCK_FILE}`
  const held = heldPaths.getOrInsertComputed(disk, () => new Map())
  if (held.get(path) === processes.id) return failure(inUse(directory, `process ${processes.id}`))
  const holder = runningHolder(disk, directory, processes)
  if (holder?.isCertain) return failure(inUse(directory, `process ${holder.id}`))
  if (holder !== null && !holder.hadKernelLock) return failure(perhapsInUse(directory, holder))
  const kernelLock = lockFile(`${directory}/${PROCESS_LOCK_FILE}`)
  if (holder !== null && kernelLock === 'unavailable') return failure(perhapsInUse(directory, holder))
  if (holder !== null && kernelLock === null) return failure(inUse(directory, `process ${holder.id}`))
  if (kernelLock === null)
    return failure(`${inUse(directory, 'another process, perhaps in another container')}${UNLESS_REFUSED}`)
  const unlockFile = kernelLock === 'unavailable' ? () => {} : kernelLock
  const words = [
    processes.id,
    processes.incarnation(processes.id) ?? UNKNOWN,
    processes.host,
    processes.bootId ?? UNKNOWN,
  ]
  if (kernelLock === 'unavailable') words.push(NO_KERNEL_LOCK)
  const own = `${words.join(' ')}\n`
  try {
    disk.writeFile(path, own)
  } catch (error) {
    unlockFile()
    throw error
  }
  // Two nodes that start simultaneously may both find the lock free. The last writer wins.
  if (readWithFiller(disk, path).toString('utf8') !== own) {
    unlockFile()
    return failure(`${directory} was locked by another process just now`)
  }
  held.set(path, processes.id)
  const identity = disk.identityOf(directory)
  return success(() => {
    held.delete(path)
    try {
      // If the directory has been displaced, the path leads to the lock of another node.
      if (disk.exists(path) && disk.identityOf(directory) === identity) removeAuxiliaryFile(disk, path)
    } finally {
      unlockFile()
    }
  })
}

/**
 * Whether the previous holder of the lock ended without releasing it, and the host has not rebooted since. The page
 * cache then still has all its writes. Call this before `lockDirectory`.
 */
export function wasKilledSinceBoot(directory: string, { disk, processes }: LockPorts): boolean {
  const bootId = readWithFillerIfExists(disk, `${directory}/${LOCK_FILE}`)?.toString('utf8').trim().split(' ')[3]
  return bootId !== undefined && bootId === processes.bootId
}

function inUse(directory: string, holder: string): string {
  return `${directory} is in use by ${holder} (see ${directory}/${LOCK_FILE}): two nodes cannot share a log directory`
}

function perhapsInUse(directory: string, { id }: Holder): string {
  return `${inUse(directory, `process ${id}`)}; if that process is not a Kavka node, delete the ${LOCK_FILE} file`
}

interface Holder {
  readonly id: number
  /** False if the running process may only have the same ID. */
  readonly isCertain: boolean
  /** If true, a free kernel lock proves that the holder has exited. */
  readonly hadKernelLock: boolean
}

function runningHolder(fs: FileSystem, directory: string, processes: Processes): Holder | null {
  const path = `${directory}/${LOCK_FILE}`
  if (!fs.exists(path)) return null
  const words = readWithFiller(fs, path).toString('utf8').trim().split(' ')
  const [idText = '', incarnation = '', host = ''] = words
  const id = Number(idText)
  // Kafka's lock file is empty, and Kafka's lock was released when the Kafka process exited. Processes on other hosts
  // cannot be checked.
  if (!Number.isInteger(id) || id <= 0 || host !== processes.host || id === processes.id) return null
  if (processes.incarnation(id) !== incarnation) return null
  const hadKernelLock = words.at(-1) !== NO_KERNEL_LOCK && fs.exists(`${directory}/${PROCESS_LOCK_FILE}`)
  return { id, isCertain: incarnation !== UNKNOWN, hadKernelLock }
}
