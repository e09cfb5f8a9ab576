/** Tells a missing disk from a first start, by the `known-log-dirs` files of the previous start. */
import { isDiskError, makeDirectoryDurably } from '@kavka/kernel'
import type { FileSystem, Logger } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import { writeHostRecord } from '../files/host-record.ts'
import {
  formatKnownLogDirs,
  isUnmounted,
  KNOWN_LOG_DIRS_FILE,
  logDirsOnOwnDisks,
  readKnownLogDirs,
} from '../files/known-log-dirs.ts'
import type { KnownLogDir, MountPointOf } from '../files/known-log-dirs.ts'
import type { LogDirectory } from '../log-directory.ts'
import type { LogManagerOptions } from './log-manager-options.ts'

export type KnownDisksOptions = Pick<
  LogManagerOptions,
  'logDirs' | 'placesAlsoKnownIn' | 'voterDirectory' | 'hostRecord'
>

interface KnownDisksPorts {
  readonly fs: FileSystem
  readonly mountPointOf: MountPointOf
}

export class KnownDisks {
  readonly #options: KnownDisksOptions
  readonly #ports: KnownDisksPorts
  /** The entries of each file. If two files disagree, the later one applies. */
  readonly #byFile: ReadonlyMap<string, readonly KnownLogDir[]>

  /** Only reads. */
  constructor(options: KnownDisksOptions, ports: KnownDisksPorts) {
    const { logDirs, placesAlsoKnownIn, hostRecord } = options
    const files = [...[...logDirs, ...placesAlsoKnownIn].map(fileIn), ...(hostRecord === null ? [] : [hostRecord])]
    this.#options = options
    this.#ports = ports
    this.#byFile = new Map(files.map((file) => [file, readKnownLogDirs(ports.fs, file)]))
  }

  /** Returns an error message if the disk of a log directory is not mounted. */
  problemOf(path: string): string | null {
    const missing = this.#missing(path)
    if (missing === null) return null
    return `${path} was on a disk mounted at ${missing.mountPoint}, but no disk is mounted there, so the directory is offline. ${this.#advice(missing)}`
  }

  /**
   * Returns an error message if the disk of a controller's metadata log is not mounted. The controller would create a
   * second log on the mount point, and vote with it.
   */
  get voterProblem(): string | null {
    const { logDirs, voterDirectory } = this.#options
    if (voterDirectory === null) return null
    // Earlier releases recorded only the log directories.
    const missing = [voterDirectory, ...logDirs]
      .flatMap((path) => this.#missing(path) ?? [])
      .find(({ mountPoint }) => `${voterDirectory}/`.startsWith(`${mountPoint}/`))
    if (missing === undefined) return null
    return `The metadata log in ${voterDirectory} was on a disk mounted at ${missing.mountPoint}, but no disk is mounted there. ${this.#advice(missing)}`
  }

  /** Records the mount points of the `opened` log directories, and keeps the entries of the others. */
  record(opened: readonly LogDirectory[], logger: Logger): void {
    const { logDirs, placesAlsoKnownIn, voterDirectory, hostRecord } = this.#options
    const { fs, mountPointOf } = this.#ports
    const isVoterSeparate = voterDirectory !== null && !logDirs.includes(voterDirectory)
    const voter = isVoterSeparate ? [{ path: voterDirectory, directoryId: ZERO_UUID }] : []
    const absent = logDirs.filter((path) => !opened.some((one) => one.path === path))
    const entries = [
      ...logDirsOnOwnDisks([...opened, ...voter], mountPointOf),
      ...absent.flatMap((path) => this.#known(path) ?? []),
    ]
    for (const directory of opened) {
      try {
        this.#writeIn(directory.path, entries)
      } catch (error) {
        directory.fail(error)
      }
    }
    for (const directory of placesAlsoKnownIn) {
      if (entries.length > 0) makeDirectoryDurably(fs, directory)
      if (fs.exists(directory)) this.#writeIn(directory, entries)
    }
    if (hostRecord !== null) this.#writeOnHost(hostRecord, entries, logger)
  }

  /** Not synced: if all files are lost, the node behaves as on its first start. */
  #writeIn(directory: string, entries: readonly KnownLogDir[]): void {
    const [file, text] = [fileIn(directory), formatKnownLogDirs(entries)]
    if (text !== formatKnownLogDirs(this.#byFile.get(file)!)) this.#ports.fs.writeFile(file, text)
  }

  /** A container often has no writable directory apart from its data, and must start nevertheless. */
  #writeOnHost(file: string, entries: readonly KnownLogDir[], logger: Logger): void {
    try {
      writeHostRecord(file, entries, this.#ports)
    } catch (error) {
      if (!isDiskError(error)) throw error
      logger.info(
        { path: file },
        `Cannot record the node's disks in ${file} (${error.code}), so a start without them may look like a first start. Set XDG_STATE_HOME to a writable directory, or set kavka.cluster.creation.enable=false`,
      )
    }
  }

  #known(path: string): KnownLogDir | undefined {
    return [...this.#byFile.values()].flat().findLast((entry) => entry.path === path)
  }

  #missing(path: string): KnownLogDir | null {
    const known = this.#known(path)
    if (known === undefined || !isUnmounted(known, this.#ports.mountPointOf)) return null
    // Data that was moved from the disk to this path brings its entry along. The directory ID would not prove a move,
    // because the mount point can hide the original from which the disk was filled.
    const own = this.#byFile.get(fileIn(path)) ?? []
    return own.some((entry) => entry.path === path && entry.directoryId === known.directoryId) ? null : known
  }

  #advice({ path }: KnownLogDir): string {
    const files = [...this.#byFile].flatMap(([file, entries]) => (entries.some((one) => one.path === path) ? file : []))
    return (
      'Mount the disk and restart the node. If the disk is gone for good, mount a new one, or delete ' +
      `${files.join(' and ')} to start without the disk's data`
    )
  }
}

function fileIn(directory: string): string {
  return `${directory}/${KNOWN_LOG_DIRS_FILE}`
}
