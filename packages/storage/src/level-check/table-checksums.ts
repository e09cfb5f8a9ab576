/**
 * The checksums of a store's tables. The manifest has only their sizes, so LevelDB accepts another store's table of the
 * same size. A live table never changes, so an incomplete list is still true.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { isDiskError } from '@kavka/kernel'
import { liveTableNames } from './write-position.ts'

const FILE = 'table-checksums'
const LINE = /^((\d+\.ldb) (\d+)) (\d+)$/gm

/** Describes the first table that differs from its recorded checksum, or returns null. */
export async function replacedTable(directory: string): Promise<string | null> {
  const recorded = await readChecksums(directory)
  if (recorded.size === 0) return null
  for (const name of await liveTableNames(directory)) {
    const checksum = recorded.has(name) ? await checksumOf(directory, name) : null
    if (checksum !== null && checksum !== recorded.get(name)) return `${name} does not match its checksum in ${FILE}`
  }
  return null
}

/** Adds the new tables to the list and removes the obsolete ones. An error leaves the list incomplete. */
export async function recordTables(directory: string): Promise<void> {
  try {
    const recorded = await readChecksums(directory)
    const names = await liveTableNames(directory)
    if (names.length === recorded.size && names.every((name) => recorded.has(name))) return
    let text = ''
    for (const name of names) {
      const checksum = recorded.get(name) ?? (await checksumOf(directory, name))
      if (checksum !== null) text += `${name} ${checksum} ${crc32(`${name} ${checksum}`)}\n`
    }
    await writeFile(join(directory, FILE), text)
  } catch (error) {
    if (!isDiskError(error)) throw error
  }
}

/** Skips torn and corrupt lines. */
async function readChecksums(directory: string): Promise<Map<string, number>> {
  const lines = [...(await readFile(join(directory, FILE), 'latin1').catch(() => '')).matchAll(LINE)]
  const intact = lines.filter(([, entry, , , check]) => crc32(entry!) === Number(check))
  return new Map(intact.map(([, , name, checksum]) => [name!, Number(checksum)]))
}

/** Returns null if a compaction has removed the table. LevelDB reports a table that is missing or unreadable. */
function checksumOf(directory: string, name: string): Promise<number | null> {
  return readFile(join(directory, name)).then(crc32, () => null)
}
