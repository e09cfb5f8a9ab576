/**
 * Returns null if the file is missing. This saves a separate existence check, which matters at startup with thousands
 * of partitions.
 */
export function readFileIfExists<Content>(fs: { readFile(path: string): Content }, path: string): Content | null {
  try {
    return fs.readFile(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return null
  }
}
