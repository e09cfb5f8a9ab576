/**
 * The trash of a log directory has one `<topic ID>.trash` file per topic. The file replaces the topic's entries in the
 * checkpoint files, which identify partitions by name, and records what a complete replica must contain.
 */
import { crc32 } from 'node:zlib'
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { uuidFromBytes, uuidToBytes } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { readIrreplaceable } from './bad-block-file.ts'
import { NO_CHECKPOINTS } from './log-checkpoints.ts'
import { leavingDirectoryName, offsetFileName, parseSegmentFile } from './log-directory-names.ts'
import { removeAuxiliaryFile } from './auxiliary-files.ts'
import type { LogCheckpoints } from './log-checkpoints.ts'

export interface TrashedLog extends LogCheckpoints {
  readonly topic: string
  readonly partition: number
  readonly sizeBytes: number
  /** The replica may have acknowledged every record below this offset. */
  readonly endOffset: number
  /** The base offsets of the segments below `endOffset`. */
  readonly segments: readonly number[]
  readonly isCorrupt: boolean
  /** The log was found after an unclean shutdown, so it may have lost unsynced records. */
  readonly isRecovered: boolean
  /** The topic ID with which the log is leaving the trash. */
  readonly restoredAs?: Uuid
}

const MANIFEST = /^([0-9a-f]{32})\.trash$/
const TRASHED_DIRECTORY = /^(.+)-(\d+)\.([0-9a-f]{32})-trash$/

export function topicIdOfManifest(name: string): Uuid | null {
  const hex = MANIFEST.exec(name)?.[1]
  return hex === undefined ? null : uuidFromBytes(Buffer.from(hex, 'hex'))
}

/** Describes a directory of the trash without its manifest. Returns null for other names. */
export function rebuiltEntry(fs: FileSystem, directory: string, name: string): readonly [Uuid, TrashedLog] | null {
  const [, topic, partition, hex] = TRASHED_DIRECTORY.exec(name) ?? []
  const path = `${directory}/${name}`
  if (topic === undefined || !fs.isDirectory(path)) return null
  const segments = segmentsIn(fs, path)
  const sizeBytes = segments.reduce((sum, base) => sum + fs.sizeBytes(`${path}/${offsetFileName(base, '.log')}`), 0)
  const state = { sizeBytes, endOffset: 0, segments, isCorrupt: false, isRecovered: true }
  return [uuidFromBytes(Buffer.from(hex!, 'hex')), { topic, partition: Number(partition), ...state, ...NO_CHECKPOINTS }]
}

export function trashedDirectoryName(topicId: Uuid, log: Pick<TrashedLog, 'topic' | 'partition'>): string {
  return leavingDirectoryName(log, hexOf(topicId), 'trash')
}

interface Manifest {
  readonly version: number
  readonly logs: readonly TrashedLog[]
  /** Version 0.3.0 neither writes nor reads it. */
  readonly checksum?: number
}

/** Returns null if the file is corrupt. Throws if it is unreadable. */
export function readManifest(fs: FileSystem, path: string): readonly TrashedLog[] | null {
  const text = readIrreplaceable(fs, path, 'deleted records can then reappear if the topic is restored').toString()
  try {
    const { version, logs, checksum } = JSON.parse(text) as Manifest
    return version === 1 && (checksum === undefined ? logs.every(isPlausible) : checksum === checksumOf(logs))
      ? logs
      : null
  } catch {
    return null
  }
}

function checksumOf(logs: readonly TrashedLog[]): number {
  return crc32(JSON.stringify(logs))
}

function isPlausible(log: TrashedLog): boolean {
  const { partition, sizeBytes, endOffset, recoveryPoint, logStartOffset, highWatermark } = log
  const numbers = [partition, sizeBytes, endOffset, recoveryPoint, logStartOffset, highWatermark, ...log.segments]
  const offsets = [...numbers, log.replacedEndOffset, log.cleanedByAllOffset]
  return typeof log.topic === 'string' && offsets.every(Number.isSafeInteger) && logStartOffset <= endOffset
}

export function manifestPath(directory: string, topicId: Uuid): string {
  return `${directory}/${hexOf(topicId)}.trash`
}

/** Durably replaces the manifest, or removes it if there are no logs. */
export function writeManifest(fs: FileSystem, directory: string, topicId: Uuid, logs: readonly TrashedLog[]): void {
  const path = manifestPath(directory, topicId)
  if (logs.length > 0)
    return replaceFileDurably(fs, path, JSON.stringify({ version: 1, logs, checksum: checksumOf(logs) }))
  if (fs.exists(path)) removeAuxiliaryFile(fs, path)
  fs.syncDirectory(directory)
}

export function segmentsIn(fs: FileSystem, directory: string): number[] {
  return fs.list(directory).flatMap((name) => {
    const file = parseSegmentFile(name)
    return file?.suffix === '.log' && file.state === '' ? [file.offset] : []
  })
}

function hexOf(topicId: Uuid): string {
  return Buffer.from(uuidToBytes(topicId)).toString('hex')
}
