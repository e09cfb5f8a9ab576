/** The kinds of files in a listing of a data directory, and the four faults of the file sweep. */
import { basename, dirname } from 'node:path/posix'
import type { FileSystem } from '@kavka/kernel'

/** The content of files, by their path relative to the data directory. */
export type Files = ReadonlyMap<string, Buffer>

export const FILE_FAULTS = ['removed', 'emptied', 'older', 'foreign'] as const
export type FileFault = (typeof FILE_FAULTS)[number]

export interface Sources {
  /** Earlier states of the same directory, oldest first. */
  readonly history: readonly Files[]
  /** The directory of another node. */
  readonly foreign: Files
}

const ID = /[0-9a-f]{32}|[\w-]{22}(?=\.trash$)/g
const PARTITION = /^(?!__cluster_metadata)[^/]+-N(?=\/|\.ID)/

export function readFiles(fs: FileSystem, root: string, directory = ''): Files {
  return new Map(
    fs.list(`${root}/${directory}`).flatMap((name) => {
      const path = `${directory}${name}`
      if (fs.isDirectory(`${root}/${path}`)) return [...readFiles(fs, root, `${path}/`)]
      return [[path, fs.readFile(`${root}/${path}`)] as const]
    }),
  )
}

export function writeFiles(fs: FileSystem, root: string, files: Files): void {
  for (const [path, content] of files) {
    fs.makeDirectory(dirname(`${root}/${path}`))
    fs.writeFile(`${root}/${path}`, content)
  }
}

/** The path that a file in the trash had before its topic was deleted, and has after a restore. */
export function livePathOf(path: string): string {
  return path.replace(/\.\w+-trash\//, '/')
}

/** The path without its numbers and IDs. */
function patternOf(path: string): string {
  return path.replace(ID, 'ID').replace(/\d+/g, 'N')
}

/**
 * Groups the files by kind. A kind has at most one file in each directory. Of several files with the same pattern, such
 * as segments, the oldest, a middle one and the newest are separate kinds.
 */
export function kindsIn(files: Files): Map<string, string[]> {
  const kinds = new Map<string, string[]>()
  const series = Map.groupBy(files.keys(), (path) => `${dirname(path)}/${patternOf(basename(path))}`)
  for (const paths of series.values()) {
    const [first] = paths as [string]
    const pattern = patternOf(first).replace(PARTITION, 'PARTITION')
    const add = (kind: string, path: string): void => void kinds.set(kind, [...(kinds.get(kind) ?? []), path])
    add(pattern, paths.at(-1)!)
    if (paths.length > 1) add(`oldest ${pattern}`, first)
    if (paths.length > 2) add(`middle ${pattern}`, paths[paths.length >> 1]!)
  }
  return kinds
}

/**
 * Returns the content that each file has after the fault, or null if it is removed. Files that the fault would leave
 * unchanged are omitted.
 */
export function changesOf(
  fault: FileFault,
  paths: readonly string[],
  files: Files,
  sources: Sources,
): Map<string, Buffer | null> {
  const changes = new Map<string, Buffer | null>()
  for (const path of paths) {
    const differs = (content: Buffer | undefined): boolean => content?.equals(files.get(path)!) === false
    const content = fault === 'removed' ? null : replacementsOf(fault, path, sources).find(differs)
    if (content !== undefined) changes.set(path, content)
  }
  return changes
}

/** A file with the same name is preferred to one that only has the same pattern. */
function replacementsOf(fault: Exclude<FileFault, 'removed'>, path: string, { history, foreign }: Sources): Buffer[] {
  if (fault === 'emptied') return [Buffer.alloc(0)]
  const all = (fault === 'older' ? history : [foreign])
    .flatMap((files) => [...files])
    .filter(([, content]) => content.length > 0)
  const namesakes = all.filter(([other]) => other === path || other === livePathOf(path))
  // The number in a segment's name is its content. Elsewhere, a file with another number is another generation.
  const isExact = namesakes.length > 0 && PARTITION.test(patternOf(path))
  const found = isExact ? namesakes : [...namesakes, ...all.filter(([other]) => patternOf(other) === patternOf(path))]
  return found.map(([, content]) => content)
}

/**
 * A foreign file gets a new inode, as with `mv`. The others are overwritten in place, as with `cp`. LevelDB maps its
 * tables into memory, so a read of a truncated one would end the test process with SIGBUS.
 */
export function applyChanges(
  fs: FileSystem,
  root: string,
  fault: FileFault,
  changes: ReadonlyMap<string, Buffer | null>,
): void {
  for (const [path, content] of changes) {
    if (content === null || fault === 'foreign' || path.endsWith('.ldb')) fs.removeFile(`${root}/${path}`)
    if (content !== null) fs.writeFile(`${root}/${path}`, content)
  }
}
