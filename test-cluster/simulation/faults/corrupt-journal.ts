import type { MemoryFileSystem } from '@kavka/testkit'

const REMOVAL_PROBABILITY = 0.25

/** Removes a journal file or flips a bit in its written part. Returns its path, or null if there is no journal. */
export function corruptJournal(disk: MemoryFileSystem, dice: readonly number[]): string | null {
  const names = disk.list('/data').filter((name) => name.endsWith('.journal') && disk.sizeBytes(`/data/${name}`) > 0)
  if (names.length === 0) return null
  const path = `/data/${names[Math.floor(dice[2]! * names.length)]}`
  if (dice[1]! < REMOVAL_PROBABILITY) {
    disk.removeFile(path)
    disk.syncDirectory('/data')
    return path
  }
  const content = disk.peek(path)
  const position = Math.floor(dice[3]! * (content.findLastIndex((byte) => byte !== 0) + 1))
  disk.corrupt(path, position, Buffer.from([content[position]! ^ (1 << Math.floor(dice[0]! * 8))]))
  return path
}
