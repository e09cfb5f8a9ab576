/** Installs S3 servers from conda-forge into the user's cache directory, which all checkouts share. */
import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

/** MinIO is strict about checksums. rclone ignores conditional writes. */
export type S3Program = 'minio' | 'rclone'

const PACKAGES = { minio: 'minio-server=2025.01.20', rclone: 'rclone=1.73.3' } as const

/** Returns the path of the program. Concurrent and interrupted installations are safe, because a rename ends them. */
export function installS3Program(program: S3Program): string {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'kavka')
  const path = join(cache, PACKAGES[program].replace('=', '-'))
  if (existsSync(path)) return path
  mkdirSync(cache, { recursive: true })
  const partial = mkdtempSync(`${path}.partial-`)
  try {
    const prefix = join(partial, 'environment')
    const args = ['create', '--yes', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge']
    const { status, error, stderr } = spawnSync('micromamba', [...args, PACKAGES[program]], { encoding: 'utf8' })
    if (status !== 0)
      throw new Error(
        `Failed to install ${PACKAGES[program]} with micromamba: ${error?.message ?? stderr}. Install micromamba, or put the program at ${path}`,
      )
    // Both programs are single Go binaries that need nothing else from the environment.
    copyFileSync(join(prefix, 'bin', program), join(partial, program))
    renameSync(join(partial, program), path)
    return path
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
}
