/** Builds another commit of this repository in a temporary directory, for mixed-version clusters. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The baseline of upgrade scenarios and regression benchmarks. */
export const LATEST_RELEASE = '366f0049'

export const repository = fileURLToPath(new URL('../../..', import.meta.url))

/** Returns the path of the commit's `kavka` command. An existing build is reused. */
export function buildOf(commit: string, log: (line: string) => void = () => {}): string {
  const id = idOf(commit)
  const folder = join(tmpdir(), `kavka-build-${id.slice(0, 12)}`)
  const stamp = join(folder, '.built')
  if (!existsSync(stamp)) {
    log(`building ${commit} in ${folder} …`)
    rmSync(folder, { recursive: true, force: true })
    mkdirSync(folder, { recursive: true })
    extract(id, folder)
    const npm = (...args: string[]): unknown =>
      execFileSync('npm', args, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] })
    npm('ci', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error')
    // Except in the first release, the install has built the command, without the slow type checks.
    if (!existsSync(join(folder, 'packages/kavka/dist'))) npm('run', '--silent', 'build')
    writeFileSync(stamp, '')
  }
  return commandIn(folder)!
}

export function extract(commit: string, folder: string): void {
  const archive = execFileSync('git', ['archive', idOf(commit)], { cwd: repository, maxBuffer: 2 ** 30 })
  execFileSync('tar', ['-x'], { cwd: folder, input: archive })
}

/** Returns the path of the `kavka` command in a checkout, if there is one. Early versions used an .mjs file. */
export function commandIn(folder: string): string | undefined {
  return ['kavka.cjs', 'kavka.mjs']
    .map((name) => join(folder, 'packages/kavka/bin', name))
    .find((path) => existsSync(path))
}

function idOf(commit: string): string {
  const { status, stdout } = git('rev-parse', '--verify', '--quiet', `${commit}^{commit}`)
  if (status === 0) return stdout.trim()
  const isShallow = git('rev-parse', '--is-shallow-repository').stdout.trim() === 'true'
  throw new Error(
    `${commit} is not in the history here${isShallow ? ', which is shallow: git fetch --unshallow brings the rest' : ''}`,
  )
}

function git(...args: string[]): { readonly status: number | null; readonly stdout: string } {
  return spawnSync('git', args, { cwd: repository, encoding: 'utf8' })
}
