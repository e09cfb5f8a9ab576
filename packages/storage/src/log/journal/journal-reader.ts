/** Reads the journal of the previous process. It holds one file in memory at a time, and throws file system errors. */
import type { FileSystem } from '@kavka/kernel'
import { BadBlockFile } from '../../files/bad-block-file.ts'
import { journalFileName } from './journal-files.ts'
import { findFrames, JOURNAL_ID_BYTES, readEntries } from './journal-frame.ts'
import type { JournalEntry } from './journal-frame.ts'
import { REPLAY_CHECKPOINT_FILE } from './replay-checkpoint.ts'
import type { ReadJournalFile, ReplayCheckpoint } from './replay-checkpoint.ts'

export interface FoundJournal {
  /** Why entries of unknown logs may be missing. */
  readonly gaps: readonly string[]
  /** The entries to replay, oldest first. */
  entries(): Iterable<{ readonly entry: JournalEntry; readonly mayBeTorn: boolean }>
}

/** Reads the files of a log directory. It throws only if the whole disk has failed. */
export function journalFilesIn(fs: FileSystem, directory: string): ReadJournalFile {
  return (name) => {
    if (!fs.exists(`${directory}/${name}`)) return null
    const file = new BadBlockFile(fs.open(`${directory}/${name}`, 'read'), fs)
    try {
      const content = Buffer.allocUnsafe(file.sizeBytes())
      const sizeBytes = file.readSync(content, 0, content.length, 0)
      return { content: content.subarray(0, sizeBytes), unreadablePosition: file.unreadablePosition }
    } finally {
      file.close()
    }
  }
}

export function readJournal(read: ReadJournalFile, checkpoint: ReplayCheckpoint): FoundJournal {
  const { fileCount, fileBytes, firstFrame } = checkpoint
  const journalId = Buffer.from(checkpoint.journalId, 'hex')
  const gaps: string[] = []
  const frames: { readonly number: number; readonly name: string; readonly at: number }[] = []
  /** A file with an unreadable block is not read again, because the second result could differ. */
  const contents = new Map<string, Buffer>()
  for (let index = 0; index < fileCount; index++) {
    const name = journalFileName(index)
    const found = read(name)
    if (found === null) {
      gaps.push(`${name} is missing`)
      continue
    }
    const { content, unreadablePosition } = found
    // The block can hide the newest frames, which leave no gap in the frame numbers.
    if (unreadablePosition !== null) gaps.push(`${name} has an unreadable block at byte ${unreadablePosition}`)
    else if (content.length < fileBytes) gaps.push(`${name} has ${content.length} of ${fileBytes} bytes`)
    else if (!journalId.equals(content.subarray(0, JOURNAL_ID_BYTES)))
      gaps.push(`${name} has another journal ID than ${REPLAY_CHECKPOINT_FILE}`)
    if (unreadablePosition !== null) contents.set(name, content)
    for (const { number, at } of findFrames(content, journalId))
      if (number >= firstFrame) frames.push({ number, name, at })
  }
  // An older checkpoint can list too few files. One without an ID is written just before the files are removed.
  for (let index = fileCount; journalId.length > 0; index++) {
    const content = read(journalFileName(index))?.content
    if (content === undefined) break
    if (holdsFrames(content)) gaps.push(`${REPLAY_CHECKPOINT_FILE} does not list ${journalFileName(index)}`)
  }
  frames.sort((one, other) => one.number - other.number)
  const afterGap = frames.find(({ number }, index) => number !== firstFrame + index)
  if (afterGap !== undefined) gaps.push(`a frame before byte ${afterGap.at} of ${afterGap.name} is unreadable`)
  const revoked = new Set(checkpoint.revoked)
  return {
    gaps,
    *entries() {
      let loaded: { readonly name: string; readonly content: Buffer } | undefined
      for (const frame of frames) {
        const { name, at } = frame
        if (loaded?.name !== name) loaded = { name, content: contents.get(name) ?? read(name)!.content }
        for (const entry of readEntries(loaded.content, at))
          if (!revoked.has(entry.segmentId)) yield { entry, mayBeTorn: frame === frames.at(-1) }
      }
    },
  }
}

function holdsFrames(content: Buffer): boolean {
  const journalId = content.subarray(0, JOURNAL_ID_BYTES)
  return journalId.some((byte) => byte !== 0) && [...findFrames(content, journalId)].length > 0
}
