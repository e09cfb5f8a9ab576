import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join, resolve } from 'node:path'

const BOOT_ID = '/proc/sys/kernel/random/boot_id'

/** Returns one warning for each log directory of `files` whose newest records may exist only in its journal. */
export function journalWarnings(files: readonly string[]): string[] {
  const directories = new Set(files.map((file) => dirname(dirname(resolve(file)))))
  return [...directories]
    .filter((directory) => hasJournal(directory) && !isInUse(directory))
    .map(
      (directory) =>
        `Warning: the journal of log directory ${directory} has not been replayed. After a power failure, the segments ` +
        'can lack acknowledged records. Start and stop the node once, and then run this command again.\n',
    )
}

function hasJournal(directory: string): boolean {
  return (
    existsSync(join(directory, 'replay-checkpoint')) && readdirSync(directory).some((name) => name.endsWith('.journal'))
  )
}

/** A running node has written every journaled record to its segment too. Its `.lock` file names the process. */
function isInUse(directory: string): boolean {
  try {
    const [processId, , host, bootId] = readFileSync(join(directory, '.lock'), 'utf8').trim().split(' ')
    if (host !== hostname() || (existsSync(BOOT_ID) && readFileSync(BOOT_ID, 'utf8').trim() !== bootId)) return false
    return process.kill(Number(processId), 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
