import type { FileSystem } from '@kavka/kernel'

/**
 * Returns null if the file is missing. This saves a separate existence check, which matters at startup with thousands
 * of partitions.
 */
export function readFileIfExists(fs: Pick<FileSystem, 'readFile'>, path: string): Buffer | null {
  try {
    return fs.readFile(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return null
  }
}
