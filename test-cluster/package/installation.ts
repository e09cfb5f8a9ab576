import { execFileSync, spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { delimiter, dirname, join, relative } from 'node:path'

export function installIn(folder: string, ...sources: readonly string[]): void {
  mkdirSync(folder, { recursive: true })
  execFileSync('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', '--prefix', folder, ...sources], {
    // npm 12 installs from Git only if that is explicitly allowed.
    cwd: folder,
    env: { ...userEnvironment(folder), npm_config_allow_git: 'all' },
    stdio: ['ignore', 'ignore', 'inherit'],
  })
}

/** Returns the tarball. The caller has already built the package, so its scripts need not run. */
export function pack(directory: string, destination: string): string {
  const args = ['pack', '--ignore-scripts', '--silent', '--pack-destination', destination]
  const output = execFileSync('npm', args, { cwd: directory, encoding: 'utf8' })
  return join(destination, output.trim().split('\n').at(-1)!)
}

/** Installs the built client package, whose name is kafkajs. */
export function installClientIn(folder: string): void {
  mkdirSync(folder, { recursive: true })
  installIn(folder, pack(join(import.meta.dirname, '../../packages/libraries/client-api/dist/package'), folder))
}

/** Returns the name and digest of every file in the installed package. */
export function packedFiles(folder: string): ReadonlyMap<string, string> {
  const home = join(folder, 'node_modules/kavka')
  const files = readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  return new Map(
    files.map(({ parentPath, name }) => {
      const path = join(parentPath, name)
      return [relative(home, path), createHash('sha256').update(readFileSync(path)).digest('hex')]
    }),
  )
}

/** Returns a user's environment with the installed commands in PATH, and without the variables of the calling npm. */
export function userEnvironment(folder: string): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(([name]) => !/^(npm_|KAFKA_|KAVKA_)/i.test(name))
  const path = [join(folder, 'node_modules/.bin'), dirname(process.execPath), process.env['PATH']].join(delimiter)
  return { ...Object.fromEntries(own), PATH: path, XDG_CONFIG_HOME: join(folder, 'config') }
}

/** Runs a command of the package to completion. Throws with its output if it fails. */
export function command(
  folder: string,
  line: string,
  environment: Readonly<Record<string, string>> = {},
  input = '',
): string {
  const [name, ...args] = line.split(' ')
  return execFileSync(name!, args, {
    cwd: folder,
    env: { ...userEnvironment(folder), ...environment },
    input,
    encoding: 'utf8',
    timeout: 60_000,
  })
}

/** Starts a long-running command. Resolves when it has printed `sign`. */
export async function started(folder: string, args: readonly string[], sign: string): Promise<ChildProcess> {
  const child = spawn('kavka', args, { cwd: folder, env: userEnvironment(folder), stdio: ['ignore', 'pipe', 'pipe'] })
  let said = ''
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        said += chunk.toString()
        if (said.includes(sign)) resolve()
      })
    }
    child.on('exit', () => reject(new Error(`kavka ${args.join(' ')} ended:\n${said}`)))
  })
  return child
}

export async function stopped(child: ChildProcess): Promise<void> {
  const code = new Promise((resolve) => child.on('exit', resolve))
  child.kill('SIGTERM')
  if ((await code) !== 0) throw new Error(`it ended with code ${String(await code)}`)
}
