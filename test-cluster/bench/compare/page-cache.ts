import { createReadStream, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'

/** Syncs the directory's file system, so that writeback from one measurement does not slow down the next. */
export async function settleDisk(directory: string): Promise<void> {
  await checked('sync', ['-f', directory])
}

/**
 * Evicts files from the page cache. `dd` with `nocache` is the only common tool that calls
 * posix_fadvise(POSIX_FADV_DONTNEED). Only clean pages can be evicted, so each file is synced first.
 */
export async function evictFromPageCache(files: readonly string[]): Promise<void> {
  for (const file of files) {
    await checked('sync', [file])
    await checked('dd', [`if=${file}`, 'iflag=nocache', 'count=0', 'status=none'])
  }
}

/** Loads files into the page cache in case they have been evicted. */
export async function loadIntoPageCache(files: readonly string[]): Promise<void> {
  for (const file of files)
    await pipeline(
      createReadStream(file, { highWaterMark: 2 ** 20 }),
      new Writable({ write: (_chunk, _encoding, done) => done() }),
    )
}

/** Segments of a topic below a data directory. */
export function segmentsOf(dataDirectory: string, topic: string): string[] {
  return readdirSync(dataDirectory, { withFileTypes: true })
    .filter(
      (entry) =>
        entry.isDirectory() && entry.name.startsWith(`${topic}-`) && /^\d+$/.test(entry.name.slice(topic.length + 1)),
    )
    .flatMap((entry) =>
      readdirSync(join(dataDirectory, entry.name))
        .filter((name) => name.endsWith('.log'))
        .map((name) => join(dataDirectory, entry.name, name)),
    )
}

async function checked(command: string, args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await runCommand(command, args)
  if (exitCode !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr}`)
}
