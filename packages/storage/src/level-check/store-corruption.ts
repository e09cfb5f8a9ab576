/** Verifies a LevelDB directory before it is opened, because LevelDB silently ignores some corruption. */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isReadError } from '../files/bad-block-file.ts'
import type { Corruption } from './corruption.ts'
import { liveFilesOf } from './live-files.ts'
import { logCorruption } from './log-corruption.ts'
import { tableCorruption } from './table-corruption.ts'

export interface CorruptFile extends Corruption {
  readonly file: string
}

type ReadFile = (path: string) => Promise<Buffer>
type LoadFile = (file: string) => Promise<Buffer | null>

/** Ends the check. It is always caught in this file. */
class UnreadableFile extends Error {
  readonly file: string

  constructor(file: string, cause: NodeJS.ErrnoException) {
    super(cause.code, { cause })
    this.file = file
  }
}

/**
 * Returns the first corrupt or unreadable file, or null if there is none or no store exists. LevelDB itself
 * rejects a missing table. Reads one file at a time.
 */
export async function storeCorruption(directory: string, read: ReadFile = readFile): Promise<CorruptFile | null> {
  try {
    return await firstCorruption(directory, (file) => contentOf(directory, file, read))
  } catch (error) {
    if (!(error instanceof UnreadableFile)) throw error
    return { file: error.file, at: 0, reason: `an unreadable block (${error.message}) in the data that starts` }
  }
}

async function firstCorruption(directory: string, load: LoadFile): Promise<CorruptFile | null> {
  const current = await load('CURRENT')
  if (current === null) return holdsState(directory)
  const manifestName = /^(MANIFEST-\d+)\n$/.exec(current.toString())?.[1]
  if (manifestName === undefined) return { file: 'CURRENT', at: 0, reason: 'an invalid manifest name' }
  const manifest = await load(manifestName)
  if (manifest === null) return { file: 'CURRENT', at: 0, reason: `a reference to the missing ${manifestName}` }
  const corruption = logCorruption(manifest)
  if (corruption !== null) return { file: manifestName, ...corruption }
  return liveFileCorruption(directory, manifestName, manifest, load)
}

/** A new store writes CURRENT before its first log, so data files without CURRENT indicate corruption. */
async function holdsState(directory: string): Promise<CorruptFile | null> {
  const file = (await namesIn(directory)).find((name) => /^\d+\.(log|ldb|sst)$/.test(name))
  return file === undefined ? null : { file, at: 0, reason: 'no accompanying CURRENT file' }
}

async function namesIn(directory: string): Promise<string[]> {
  try {
    return (await readdir(directory)).sort()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw error
  }
}

async function liveFileCorruption(
  directory: string,
  manifestName: string,
  manifest: Buffer,
  load: LoadFile,
): Promise<CorruptFile | null> {
  const live = liveFilesOf(manifest)
  if (live === null) return null
  for (const file of await namesIn(directory)) {
    const number = Number.parseInt(file, 10)
    const size = /^\d+\.(ldb|sst)$/.test(file) ? live.tables.get(number) : undefined
    const isLog = /^\d+\.log$/.test(file) && number >= live.logNumberMin
    if (size === undefined && !isLog) continue
    const bytes = await load(file)
    if (bytes === null) continue
    const corruption = size === undefined ? logCorruption(bytes) : sizedTableCorruption(bytes, size, manifestName)
    if (corruption !== null) return { file, ...corruption }
  }
  return null
}

function sizedTableCorruption(bytes: Buffer, size: number, manifestName: string): Corruption | null {
  return bytes.length === size
    ? tableCorruption(bytes)
    : { at: Math.min(bytes.length, size), reason: `a size that differs from ${manifestName}` }
}

/**
 * Returns null if the file is missing. If another process removed it concurrently, opening the store reports the
 * conflict.
 */
async function contentOf(directory: string, file: string, read: ReadFile): Promise<Buffer | null> {
  try {
    return await read(join(directory, file))
  } catch (error) {
    if (isReadError(error)) throw new UnreadableFile(file, error)
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw error
  }
}
