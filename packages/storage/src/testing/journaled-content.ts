import { basename, dirname } from 'node:path'
import type { MemoryFileSystem } from '@kavka/testkit'
import { decodeAddress, matchesChecksum } from '../log/journal/journal-frame.ts'
import { readJournal } from '../log/journal/journal-reader.ts'
import { readReplayCheckpoint } from '../log/journal/replay-checkpoint.ts'
import type { ReadJournalFile } from '../log/journal/replay-checkpoint.ts'

/** Returns what a segment file would hold after a power failure and the replay of the journal. */
export function durableContent(disk: MemoryFileSystem, path: string): Buffer {
  const logDirectory = dirname(dirname(path))
  const durable: ReadJournalFile = (name) => {
    const file = `${logDirectory}/${name}`
    return disk.exists(file) ? { content: disk.peekDurable(file), unreadablePosition: null } : null
  }
  const checkpoint = readReplayCheckpoint(durable)
  let content = disk.peekDurable(path)
  if (typeof checkpoint === 'string') return content
  for (const { entry } of readJournal(durable, checkpoint).entries()) {
    const { position, records, crc } = entry
    if (position > content.length || !matchesChecksum(records, crc)) continue
    const { name, baseOffset } = decodeAddress(entry.address)
    if (name === basename(dirname(path)) && baseOffset === Number.parseInt(basename(path)))
      content = Buffer.concat([content.subarray(0, position), records, content.subarray(position + records.length)])
  }
  return content
}
