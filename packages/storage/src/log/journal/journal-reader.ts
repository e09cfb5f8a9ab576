/** Reads the journal of the previous process. It holds one file in memory at a time, and throws file system errors. */
import type { FileSystem } from '@kavka/kernel'
import { readFileIfExists } from '../../files/read-file-if-exists.ts'
import { journalFileName } from './journal-files.ts'
import { findFrames, JOURNAL_ID_BYTES, readEntries } from './journal-frame.ts'
import type { JournalEntry } from './journal-frame.ts'
import type { ReplayCheckpoint } from './replay-checkpoint.ts'

export interface FoundJournal {
  /** Why entries of unknown logs may be missing. */
  readonly gaps: readonly string[]
  /** The entries to replay, oldest first. */
  entries(): Iterable<{ readonly entry: JournalEntry; readonly mayBeTorn: boolean }>
}

export function readJournal(
  fs: Pick<FileSystem, 'readFile'>,
  directory: string,
  checkpoint: ReplayCheckpoint,
): FoundJournal {
  const { fileCount, fileBytes, firstFrame } = checkpoint
  const journalId = Buffer.from(checkpoint.journalId, 'hex')
  const gaps: string[] = []
  const frames: { readonly number: number; readonly name: string; readonly at: number }[] = []
  for (let index = 0; index < fileCount; index++) {
    const name = journalFileName(index)
    const content = readFileIfExists(fs, `${directory}/${name}`)
    if (content === null) {
      gaps.push(`${name} is missing`)
      continue
    }
    if (content.length < fileBytes) gaps.push(`${name} has ${content.length} of ${fileBytes} bytes`)
    else if (!journalId.equals(content.subarray(0, JOURNAL_ID_BYTES))) gaps.push(`${name} has a wrong journal ID`)
    for (const { number, at } of findFrames(content, journalId))
      if (number >= firstFrame) frames.push({ number, name, at })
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
        if (loaded?.name !== name) loaded = { name, content: fs.readFile(`${directory}/${name}`) }
        for (const entry of readEntries(loaded.content, at))
          if (!revoked.has(entry.segmentId)) yield { entry, mayBeTorn: frame === frames.at(-1) }
      }
    },
  }
}
