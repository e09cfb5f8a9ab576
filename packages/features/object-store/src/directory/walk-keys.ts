import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isObjectKey } from '@kavka/kernel'
import { ignoring, MISSING } from './directories.ts'

/** Yields in order the keys that start with `prefix` and follow `after`. It reads only directories that may match. */
export async function* walkKeys(root: string, prefix: string, after: string, parent = ''): AsyncGenerator<string> {
  const entries = (await ignoring(MISSING, readdir(join(root, parent), { withFileTypes: true }))) ?? []
  // The slash is part of a directory's keys, so it takes part in the order.
  const paths = entries
    .filter((entry) => (entry.isFile() || entry.isDirectory()) && isObjectKey(entry.name))
    .map((entry) => `${parent}${entry.name}${entry.isDirectory() ? '/' : ''}`)
    .filter((path) => path.startsWith(prefix) || (path.endsWith('/') && prefix.startsWith(path)))
    .filter((path) => path > after || (path.endsWith('/') && after.startsWith(path)))
  for (const path of paths.toSorted()) {
    if (path.endsWith('/')) yield* walkKeys(root, prefix, after, path)
    else yield path
  }
}
