/**
 * Runs Podman with private storage under `.cache`, so that the user's own images, containers and networks are
 * unaffected.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually } from '../../support/process/eventually.ts'
import { ensureDebianPackages } from '../debian.ts'

const cacheRoot = fileURLToPath(new URL('../../../.cache', import.meta.url))
/** Podman rejects its storage under a second path, so a symbolic link is resolved. */
export const cache = join(existsSync(cacheRoot) ? realpathSync(cacheRoot) : cacheRoot, 'containers')
const configuration = join(cache, 'containers.conf')
const storage = join(cache, 'storage.conf')

const PACKAGES = ['podman', 'podman-compose', 'buildah', 'runc', 'netavark', 'aardvark-dns', 'iptables', 'debootstrap']

export const environment: NodeJS.ProcessEnv = {
  ...process.env,
  CONTAINERS_CONF: configuration,
  CONTAINERS_STORAGE_CONF: storage,
  BUILDAH_ISOLATION: 'chroot',
}

export function installEngine(): void {
  ensureDebianPackages(PACKAGES, [
    'sh',
    '-c',
    'podman --version && podman-compose --version && runc --version && debootstrap --version && command -v iptables',
  ])
  mkdirSync(join(cache, 'networks'), { recursive: true })
  writeFileSync(
    storage,
    `[storage]\ndriver = "overlay"\ngraphroot = "${join(cache, 'storage')}"\nrunroot = "${join(cache, 'run')}"\n`,
  )
  writeFileSync(
    configuration,
    [
      '[containers]',
      'default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]',
      '[engine]',
      'runtime = "runc"',
      'cgroup_manager = "cgroupfs"',
      'events_logger = "file"',
      '[network]',
      'network_backend = "netavark"',
      `network_config_dir = "${join(cache, 'networks')}"`,
      '',
    ].join('\n'),
  )
}

export interface EngineAnswer {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

export function ask(command: 'podman' | 'podman-compose', ...args: string[]): EngineAnswer {
  return spawnSync(command, args, { encoding: 'utf8', env: environment, maxBuffer: 2 ** 26 })
}

/** Returns stdout, or throws with the command's output if it fails. */
export function podman(...args: string[]): string {
  return outputOf('podman', args)
}

export function compose(file: string, ...args: string[]): string {
  return outputOf('podman-compose', ['-f', file, ...args])
}

/** Removes containers, volumes and networks. Base images are kept for the next run. */
export function removeAll(): void {
  ask('podman', 'rm', '--all', '--force', '--volumes', '--time', '0')
  ask('podman', 'volume', 'prune', '--force')
  ask('podman', 'network', 'prune', '--force')
}

export async function untilHealthy(name: string): Promise<void> {
  await eventually(() => ask('podman', 'healthcheck', 'run', name).status === 0, {
    what: `${name} is healthy`,
    withinMs: 60_000,
    everyMs: 500,
  })
}

function outputOf(command: 'podman' | 'podman-compose', args: readonly string[]): string {
  const { status, stdout, stderr } = ask(command, ...args)
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: exit ${status}\n${stdout}${stderr}`)
  return stdout
}
