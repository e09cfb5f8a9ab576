/** Downloads the programs of a Kubernetes node, and builds images without a container engine. */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ensureDebianPackages } from '../debian.ts'

export const tools = fileURLToPath(new URL('../../../.cache/kubernetes-node', import.meta.url))
export const toolsPath = ['conda/bin', 'debian/usr/bin', 'debian/usr/sbin'].map((one) => join(tools, one)).join(':')

const CONDA = [
  'kubernetes-server=1.34',
  'kubernetes-node=1.34',
  'kubernetes-client=1.34',
  'kubernetes-helm',
  'etcd',
  'coredns',
]
/** These are unpacked instead of installed, so that no service starts on the host. */
const DEBIAN = ['containerd', 'runc', 'containernetworking-plugins', 'busybox-static', 'tini']

export function installTools(): void {
  if (process.getuid?.() !== 0 || !existsSync('/sys/fs/cgroup/cpu'))
    throw new Error('The Kubernetes suite must run as root, on a Debian host with cgroup v1.')
  mkdirSync(tools, { recursive: true })
  ensureDebianPackages(
    ['iptables', 'iproute2', 'debootstrap', 'openssl', 'curl'],
    ['sh', '-c', 'iptables -V && ip -V && debootstrap --version && openssl version && curl -V'],
  )
  if (!existsSync(join(tools, 'conda/bin/coredns')))
    run(tools, 'micromamba', 'create', '--yes', '--prefix', join(tools, 'conda'), '--channel', 'conda-forge', ...CONDA)
  createOnce('debian', (directory) => {
    run(directory, 'apt-get', 'update', '-qq')
    run(directory, 'apt-get', 'download', '-qq', ...DEBIAN)
    for (const file of readdirSync(directory)) run(directory, 'dpkg', '--extract', file, '.')
  })
  createOnce('base-image', (directory) =>
    run(directory, 'unshare', '--mount', 'debootstrap', '--variant=minbase', '--include=libatomic1', 'bookworm', '.'),
  )
}

/** Writes the archive of the image that holds a pod's namespaces. */
export function buildPauseImage(directory: string): string {
  return archiveOf(directory, 'localhost/pause:1', [join(tools, 'debian/bin')], {
    Entrypoint: ['/busybox', 'sleep', 'inf'],
  })
}

/** Follows the steps of deploy/container/Dockerfile for an earlier release, and returns the path of the archive. */
export function buildKavkaImage(directory: string, checkout: string, name: string): string {
  const root = join(directory, 'root')
  cpSync(process.execPath, join(root, 'usr/local/bin/node'), { dereference: true })
  run(checkout, 'npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', directory)
  const tarball = readdirSync(directory).find((file) => file.endsWith('.tgz'))!
  run(directory, 'npm', 'install', '--silent', '--global', '--prefix', join(root, 'opt/kafka'), `./${tarball}`)
  mkdirSync(join(root, 'var/lib/kafka/data'), { recursive: true })
  run(root, 'chown', '-R', '1000:0', 'var/lib/kafka')
  const Env = ['PATH=/opt/kafka/bin:/usr/local/bin:/usr/bin:/bin', 'LANG=C.UTF-8', 'KAVKA_IMAGE=1']
  return archiveOf(directory, name, [join(tools, 'base-image'), root], { User: '1000', Cmd: ['kavka', 'server'], Env })
}

/** Writes the format of `docker save`, with one layer per directory. */
function archiveOf(directory: string, name: string, layers: readonly string[], config: object): string {
  const files = layers.map((_, index) => `${index}.tar`)
  const digests = files.map((file, index) => {
    run(directory, 'tar', '-C', layers[index]!, '-cf', file, '.')
    return `sha256:${run(directory, 'sha256sum', file).slice(0, 64)}`
  })
  const architecture = run(directory, 'dpkg', '--print-architecture').trim()
  const image = { architecture, os: 'linux', config, rootfs: { type: 'layers', diff_ids: digests } }
  writeFileSync(join(directory, 'config.json'), JSON.stringify(image))
  writeFileSync(
    join(directory, 'manifest.json'),
    JSON.stringify([{ Config: 'config.json', RepoTags: [name], Layers: files }]),
  )
  run(directory, 'tar', '-cf', 'image.tar', 'config.json', 'manifest.json', ...files)
  return join(directory, 'image.tar')
}

/** An interrupted run leaves no directory that looks complete. */
function createOnce(name: string, fill: (directory: string) => void): void {
  const [complete, partial] = [join(tools, name), join(tools, `${name}.partial`)]
  if (existsSync(complete)) return
  rmSync(partial, { recursive: true, force: true })
  mkdirSync(partial)
  fill(partial)
  renameSync(partial, complete)
}

function run(cwd: string, command: string, ...args: string[]): string {
  return execFileSync(command, args, {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    maxBuffer: 2 ** 26,
  })
}
