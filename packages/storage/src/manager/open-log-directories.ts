/** Locks and identifies the log directories at startup. A directory whose disk fails goes offline if others remain. */
import { assert, failure, makeDirectoryDurably, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import {
  unmountedDiskProblem,
  logDirsOnOwnDisks,
  readKnownLogDirs,
  writeKnownLogDirs,
} from '../files/known-log-dirs.ts'
import type { KnownLogDir, MountPointOf } from '../files/known-log-dirs.ts'
import { META_PROPERTIES_FILE, parseMetaProperties } from '../files/meta-properties.ts'
import { readFileIfExists } from '../files/read-file-if-exists.ts'
import { LogDirectoryStore } from './log-directory-store.ts'
import type { LogDirectoryStatus, StorePorts } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'

/** Why a node cannot start with its log directories. */
export interface LogStartupError {
  readonly kind: 'locked-or-foreign' | 'corrupt' | 'failed' | 'metadata-unmounted'
  /** The error message for the operator. */
  readonly message: string
}

interface OpeningPorts extends StorePorts {
  readonly mountPointOf: MountPointOf
}

export interface OpenedLogDirectories {
  readonly stores: readonly LogDirectoryStore[]
  /** Directories whose disks failed before they could be identified. */
  readonly unusable: readonly LogDirectoryStatus[]
}

/** Locks all directories or, on an error, none. */
export function openLogDirectories(
  options: LogManagerOptions,
  ports: OpeningPorts,
): Result<OpenedLogDirectories, LogStartupError> {
  assert(options.logDirs.length > 0, 'a node needs a log directory')
  const known = readKnownLogDirs(ports.fs, [...options.logDirs, ...options.placesAlsoKnownIn])
  const stores: LogDirectoryStore[] = []
  const unusable: LogDirectoryStatus[] = []
  for (const path of knownFirst(options.logDirs, ports)) {
    const absence = unmountedDiskProblem(known.get(path), idIn(path, ports), ports.mountPointOf)
    const opened =
      absence === null
        ? openOriginal(path, stores, options, ports)
        : failure(unmountedDiskError(absence, known.get(path)!.mountPoint, options))
    if (opened.ok) {
      stores.push(opened.value)
    } else if (opened.error.kind === 'failed' && options.logDirs.length > unusable.length + 1) {
      ports.logger.error({ directory: path }, opened.error.message)
      unusable.push({ path, directoryId: ZERO_UUID, state: 'offline', isFull: false, uncleanable: [] })
    } else {
      for (const store of stores) store.unlock()
      return opened
    }
  }
  const absent = options.logDirs.flatMap((path) =>
    unusable.some((one) => one.path === path) ? (known.get(path) ?? []) : [],
  )
  recordKnownLogDirs(stores, absent, options, ports)
  const placeOf = ({ directory }: LogDirectoryStore): number => options.logDirs.indexOf(directory.path)
  return success({ stores: stores.toSorted((one, other) => placeOf(one) - placeOf(other)), unusable })
}

/**
 * Opens formatted directories first, so that a wrong cluster ID is detected before it is written to a new directory.
 */
function knownFirst(paths: readonly string[], { fs }: OpeningPorts): readonly string[] {
  const isNew = (path: string): boolean => !fs.exists(`${path}/${META_PROPERTIES_FILE}`)
  return [...paths.filter((path) => !isNew(path)), ...paths.filter(isNew)]
}

/**
 * A controller would create a second metadata log on the mount point, and vote with it. When the disk returns, it hides
 * the records that the controller has acknowledged since.
 */
function unmountedDiskError(
  problem: string,
  mountPoint: string,
  { voterDirectory }: LogManagerOptions,
): LogStartupError {
  if (voterDirectory === null || !`${voterDirectory}/`.startsWith(`${mountPoint}/`))
    return { kind: 'failed', message: problem }
  return {
    kind: 'metadata-unmounted',
    message:
      `The metadata log in ${voterDirectory} was on a disk mounted at ${mountPoint}, but no disk is mounted there. Mount the disk and start the node again. ` +
      'If the disk is lost, mount a new one, or remove its directories from log.dirs and metadata.log.dir',
  }
}

/** Records the mount points, and keeps the entries of missing directories. */
function recordKnownLogDirs(
  stores: readonly LogDirectoryStore[],
  absent: readonly KnownLogDir[],
  { placesAlsoKnownIn }: LogManagerOptions,
  { fs, mountPointOf }: OpeningPorts,
): void {
  const places = [
    ...logDirsOnOwnDisks(
      stores.map(({ status }) => status),
      mountPointOf,
    ),
    ...absent,
  ]
  for (const { directory } of stores) {
    try {
      writeKnownLogDirs(fs, directory.path, places)
    } catch (error) {
      directory.fail(error)
    }
  }
  for (const directory of placesAlsoKnownIn) {
    if (places.length > 0) makeDirectoryDurably(fs, directory)
    if (fs.exists(directory)) writeKnownLogDirs(fs, directory, places)
  }
}

/** Returns null for a new or unreadable directory. Any error is reported later, when the directory is opened. */
function idIn(path: string, { fs }: OpeningPorts): string | null {
  try {
    const parsed = parseMetaProperties(readFileIfExists(fs, `${path}/${META_PROPERTIES_FILE}`)?.toString('utf8') ?? '')
    return parsed.ok ? parsed.value.directoryId : null
  } catch {
    return null
  }
}

/**
 * Rejects a copy of an open directory, such as a cloned disk. The controller would permanently reject a broker with
 * duplicate directory IDs.
 */
function openOriginal(
  path: string,
  open: readonly LogDirectoryStore[],
  options: LogManagerOptions,
  ports: StorePorts,
): Result<LogDirectoryStore, LogStartupError> {
  const opened = openStore(path, options, ports)
  const twin = opened.ok
    ? open.find(({ directory }) => directory.directoryId === opened.value.directory.directoryId)
    : undefined
  if (!opened.ok || twin === undefined) return opened
  opened.value.unlock()
  const message = `${twin.directory.path} and ${path} have the same directory.id: one is a copy of the other, or a link to it. Remove one of them from log.dirs`
  return failure({ kind: 'locked-or-foreign', message })
}

function openStore(
  path: string,
  options: LogManagerOptions,
  ports: StorePorts,
): Result<LogDirectoryStore, LogStartupError> {
  try {
    const opened = LogDirectoryStore.open(path, options, ports)
    return opened.ok ? opened : failure({ kind: 'locked-or-foreign', message: opened.error })
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const advice = code === 'ENOSPC' ? '. Free a few megabytes on its disk, but remove no file in the directory' : ''
    return failure({ kind: 'failed', message: `${path} cannot be used as a log directory: ${message}${advice}` })
  }
}
