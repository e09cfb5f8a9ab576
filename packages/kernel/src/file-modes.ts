/**
 * Kavka's files give no access to other accounts, whatever the umask. The umask decides about the group, because
 * Kubernetes' `fsGroup` and OpenShift's changing user IDs depend on the group's access.
 */
import type { Stats } from 'node:fs'
import { chmod, lstat, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { isDiskError } from './file-system.ts'

const OTHERS = 0o007
const STICKY = 0o1000
/** Includes the setgid bit, which `fsGroup` sets. */
const ALL_BUT_OTHERS = 0o7770

export const PRIVATE_FILE_MODE = 0o660
export const PRIVATE_DIRECTORY_MODE = 0o770

/** Covers the files that native code creates, such as those of LevelDB. Only for a process that Kavka owns. */
export function restrictUmask(): void {
  process.umask(process.umask(0o077) | OTHERS)
}

/**
 * Removes the access of other accounts to an existing directory. If the directory has entries that are not Kavka's, or
 * belongs to another account as a Kubernetes volume does, only Kavka's entries in it are restricted. `ownNames` matches
 * their names, and is required for a directory that the user chose.
 */
export async function restrictDirectory(path: string, ownNames?: RegExp): Promise<void> {
  const directory = await unlessDiskError(stat(path))
  // The sticky bit marks a directory for everyone, such as /tmp.
  if (!directory?.isDirectory() || (directory.mode & OTHERS) === 0 || (directory.mode & STICKY) !== 0) return
  const user = process.getuid?.()
  const entries = new Map<string, Stats>()
  const names = ((await unlessDiskError(readdir(path))) ?? []).filter((name) => name !== 'lost+found')
  const own = names.filter((name) => ownNames?.test(name) ?? true)
  for (const name of own) {
    const stats = await unlessDiskError(lstat(join(path, name)))
    if (stats !== null && !stats.isSymbolicLink()) entries.set(join(path, name), stats)
  }
  const isShared =
    own.length < names.length || entries.values().some(({ uid }) => uid !== directory.uid && uid !== user)
  if (!isShared && (await restrict(path, directory))) return
  for (const [entry, stats] of entries) if (stats.uid === user) await restrict(entry, stats)
}

async function restrict(path: string, { mode }: Stats): Promise<boolean> {
  return (mode & OTHERS) === 0 || (await unlessDiskError(chmod(path, mode & ALL_BUT_OTHERS))) !== null
}

/** Some file systems have no modes, and the caller's own operations report a directory that is unusable. */
async function unlessDiskError<T>(operation: Promise<T>): Promise<T | null> {
  try {
    return await operation
  } catch (error) {
    if (!isDiskError(error)) throw error
    return null
  }
}
