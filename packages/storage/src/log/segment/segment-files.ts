import type { FileSystem } from '@kavka/kernel'
import { renameModeFor } from '../../files/auxiliary-files.ts'
import { INDEX_SUFFIXES, offsetFileName } from '../../files/log-directory-names.ts'
import type { SegmentSuffix } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'

/**
 * `.cleaned`: compaction output that is being written. `.swap`: complete output that is about to replace its source
 * segments.
 */
export type SegmentState = '' | '.cleaned' | '.swap'

export interface SegmentFileNames {
  readonly directory: string
  readonly baseOffset: number
  /** The file name suffix. None by default. */
  readonly state?: SegmentState
}

const SUFFIXES: readonly SegmentSuffix[] = ['.log', ...INDEX_SUFFIXES]

/** The file names of a segment, and their renaming for swaps. */
export class SegmentFiles {
  #directory: string
  readonly #baseOffset: number
  readonly #fs: FileSystem
  readonly #openFiles: OpenFiles
  #state: SegmentState
  #logPath: string | null = null

  constructor(
    { directory, baseOffset, state = '' }: SegmentFileNames,
    { fs, files }: { readonly fs: FileSystem; readonly files: OpenFiles },
  ) {
    this.#directory = directory
    this.#baseOffset = baseOffset
    this.#state = state
    this.#fs = fs
    this.#openFiles = files
  }

  get directory(): string {
    return this.#directory
  }

  /** Uses the files with the same names in another directory. */
  relocate(directory: string): void {
    this.#directory = directory
    this.#logPath = null
  }

  /** Cached, because every write to the active segment needs it. */
  get logPath(): string {
    return (this.#logPath ??= this.path('.log'))
  }

  path(suffix: SegmentSuffix): string {
    return `${this.#directory}/${offsetFileName(this.#baseOffset, suffix)}${this.#state}`
  }

  /** Index files that exist. */
  indexPaths(): string[] {
    return this.#existing(INDEX_SUFFIXES)
  }

  moveTo(state: SegmentState): void {
    const before = SUFFIXES.map((suffix) => this.path(suffix))
    this.#state = state
    this.#logPath = null
    for (const [index, path] of before.entries()) {
      this.#openFiles.forget(path)
      const target = this.path(SUFFIXES[index]!)
      if (this.#fs.exists(path)) this.#fs.rename(path, target, renameModeFor(target))
    }
  }

  #existing(suffixes: readonly SegmentSuffix[]): string[] {
    return suffixes.map((suffix) => this.path(suffix)).filter((path) => this.#fs.exists(path))
  }
}
