/**
 * Evidence of how far a LevelDB store has been written. LevelDB accepts a missing, shortened or foreign write-ahead
 * log. With an older manifest, it deletes the newer tables. The evidence is therefore checked before the store opens.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { liveFilesOf } from './live-files.ts'

/** A durable prefix of a write-ahead log. The logs with lower numbers precede it. */
export interface WritePosition {
  readonly logNumber: number
  readonly sizeBytes: number
  /** The CRC-32 of the prefix. */
  readonly checksum: number
}

/** Every store has reached this position, because LevelDB has no log 0. */
export const NO_POSITION: WritePosition = { logNumber: 0, sizeBytes: 0, checksum: 0 }

const DIGITS = 16
const POSITION_TEXT = /^(log=(\d+) bytes=(\d+) crc=(\d+)) (\d+)\n$/

export function logNameOf(logNumber: number): string {
  return `${String(logNumber).padStart(6, '0')}.log`
}

/** All positions have the same length, so that overwriting one needs no space. */
export function formatPosition({ logNumber, sizeBytes, checksum }: WritePosition): Buffer {
  const padded = (value: number): string => String(value).padStart(DIGITS, '0')
  const text = `log=${padded(logNumber)} bytes=${padded(sizeBytes)} crc=${padded(checksum)}`
  return Buffer.from(`${text} ${padded(crc32(text))}\n`)
}

/** Returns null if the file is missing, torn or unreadable. Such a file proves nothing, and is written again. */
export async function readPosition(path: string): Promise<WritePosition | null> {
  const match = POSITION_TEXT.exec(await readFile(path, 'latin1').catch(() => ''))
  if (match === null || crc32(match[1]!) !== Number(match[5])) return null
  return { logNumber: Number(match[2]), sizeBytes: Number(match[3]), checksum: Number(match[4]) }
}

/**
 * Describes what the store lacks, or returns null if it has reached the position. LevelDB moves a log into a table
 * whenever it opens the store, so a release that leaves the position stale only makes it older.
 */
export async function shortfall(directory: string, position: WritePosition): Promise<string | null> {
  if (position.logNumber === NO_POSITION.logNumber) return null
  const manifest = await readManifest(directory)
  if (manifest === null) return 'CURRENT is missing'
  const { manifestName, logNumberMin } = manifest
  if (logNumberMin === 0) return `${manifestName} names no log file`
  // LevelDB syncs the name of a log before the manifest names it, and removes the log only after a later edit.
  const oldest = await contentOf(directory, logNameOf(logNumberMin))
  if (oldest === null) return `${logNameOf(logNumberMin)} is missing, although ${manifestName} names it`
  if (position.logNumber < logNumberMin) return null
  const name = logNameOf(position.logNumber)
  const log = position.logNumber === logNumberMin ? oldest : await contentOf(directory, name)
  if (log === null) return `${name} is missing`
  if (log.length < position.sizeBytes) return `${name} has ${log.length} of ${position.sizeBytes} bytes`
  if (crc32(log.subarray(0, position.sizeBytes)) === position.checksum) return null
  return `${name} does not have the content that was written to it`
}

/** Whether LevelDB has moved the content of the log into tables, and no longer needs the file. */
export async function isInTables(directory: string, logNumber: number): Promise<boolean> {
  return logNumber < ((await readManifest(directory))?.logNumberMin ?? 0)
}

export async function liveTableNames(directory: string): Promise<string[]> {
  const numbers = (await readManifest(directory))?.tableNumbers ?? []
  return numbers.map((number) => `${String(number).padStart(6, '0')}.ldb`)
}

async function readManifest(
  directory: string,
): Promise<{ readonly manifestName: string; readonly logNumberMin: number; readonly tableNumbers: number[] } | null> {
  const manifestName = (await contentOf(directory, 'CURRENT'))?.toString().trim()
  if (manifestName === undefined) return null
  const manifest = await contentOf(directory, manifestName)
  const live = manifest && liveFilesOf(manifest)
  return { manifestName, logNumberMin: live?.logNumberMin ?? 0, tableNumbers: [...(live?.tables.keys() ?? [])] }
}

async function contentOf(directory: string, name: string): Promise<Buffer | null> {
  try {
    return await readFile(join(directory, name))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw error
  }
}
