/** Locks and identifies the log directories at startup. A directory whose disk fails goes offline if others remain. */
import { assert, failure, isOutOfSpace, makeDirectoryDurably, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type { BoundFileSystem } from '../files/bound-file-system.ts'
import type { MountPointOf } from '../files/known-log-dirs.ts'
import { META_PROPERTIES_FILE } from '../files/meta-properties.ts'
import { KnownDisks } from './known-disks.ts'
import { LogDirectoryStore } from './log-directory-store.ts'
import type { LogDirectoryStatus } from './log-directory-status.ts'
import type { StorePorts } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'

/** Why a node cannot start with its log directories. */
export interface LogStartupError {
  readonly kind: 'locked-or-foreign' | 'corrupt' | 'failed' | 'metadata-unmounted'
  /** The error message for the operator. */
  readonly message: string
}

interface OpeningPorts extends StorePorts {
  readonly mountPointOf: MountPointOf
  /** The layer of `fs` that binds the directories. */
  readonly bound: Pick<BoundFileSystem, 'bind'>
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
  const known = new KnownDisks(options, ports)
  const { voterProblem } = known
  if (voterProblem !== null) return failure({ kind: 'metadata-unmounted', message: voterProblem })
  const stores: LogDirectoryStore[] = []
  const unusable: LogDirectoryStatus[] = []
  for (const path of knownFirst(options.logDirs, ports)) {
    const absence = known.problemOf(path)
    const opened =
      absence === null
        ? openOriginal(path, stores, options, ports)
        : failure<LogStartupError>({ kind: 'failed', message: absence })
    if (opened.ok) {
      stores.push(opened.value)
    } else if (opened.error.kind === 'failed' && options.logDirs.length > unusable.length + 1) {
      ports.logger.error({ directory: path }, opened.error.message)
      unusable.push({
        path,
        directoryId: ZERO_UUID,
        state: 'offline',
        isFull: false,
        isExhausted: false,
        uncleanable: [],
      })
    } else {
      for (const store of stores) store.unlock()
      return opened
    }
  }
  known.record(
    stores.map(({ directory }) => directory),
    ports.logger,
  )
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
 * Rejects a copy of an open directory, such as a cloned disk. The controller would permanently reject a broker with
 * duplicate directory IDs.
 */
function openOriginal(
  path: string,
  open: readonly LogDirectoryStore[],
  options: LogManagerOptions,
  ports: OpeningPorts,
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
  ports: OpeningPorts,
): Result<LogDirectoryStore, LogStartupError> {
  try {
    makeDirectoryDurably(ports.fs, path)
    ports.bound.bind(path)
    const opened = LogDirectoryStore.open(path, options, ports)
    return opened.ok ? opened : failure({ kind: 'locked-or-foreign', message: opened.error })
  } catch (error) {
    const { message } = error as Error
    const advice = isOutOfSpace(error) ? '. Free a few megabytes on its disk, but remove no file in the directory' : ''
    return failure({ kind: 'failed', message: `${path} cannot be used as a log directory: ${message}${advice}` })
  }
}
