/** Asynchronous directory operations that tolerate other processes working in the same tree. */
import { mkdir, open, rmdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { checkDirectorySync, PRIVATE_DIRECTORY_MODE } from '@kavka/kernel'
import { codeOf } from '../backend.ts'

/** The path, or one of its directories, does not exist. */
export const MISSING = ['ENOENT', 'ENOTDIR']

/** Resolves with undefined if the operation fails with one of these codes. */
export async function ignoring<T>(codes: readonly string[], operation: Promise<T>): Promise<T | undefined> {
  try {
    return await operation
  } catch (error) {
    if (codes.includes(codeOf(error))) return undefined
    throw error
  }
}

/** Returns `path` and its parents, from the bottom up, without `top` and without the root of the file system. */
export function directoriesUpTo(path: string, top?: string): string[] {
  return path === top || path === dirname(path) ? [] : [path, ...directoriesUpTo(dirname(path), top)]
}

/** Never creates `top`. Node's `recursive` option would, and it loops forever in automounter directories. */
export async function makeDirectories(path: string, top?: string): Promise<void> {
  if (path === top) return
  try {
    await ignoring(['EEXIST'], mkdir(path, PRIVATE_DIRECTORY_MODE))
  } catch (error) {
    if (codeOf(error) !== 'ENOENT' || path === dirname(path)) throw error
    await makeDirectories(dirname(path), top)
    await ignoring(['EEXIST'], mkdir(path, PRIVATE_DIRECTORY_MODE))
  }
}

export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r')
  try {
    const { dev } = await directory.stat()
    checkDirectorySync(
      dev,
      await directory.sync().then(
        () => null,
        (error: unknown) => error,
      ),
    )
  } finally {
    await directory.close()
  }
}

/** Removes `path` and its parents below `top` while they are empty. Returns the first directory that remains. */
export async function pruneDirectories(path: string, top: string): Promise<string> {
  for (const directory of directoriesUpTo(path, top)) {
    try {
      await ignoring(MISSING, rmdir(directory))
    } catch {
      return directory
    }
  }
  return top
}
