/**
 * Builds the test images. The two base images are built locally instead of being pulled. One is a Debian root file
 * system. The other adds the Node.js and npm of this checkout. Both are tagged with the names of the original images.
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ask, cache, installEngine, podman } from './container-engine.ts'

export const IMAGE = 'localhost/kavka:test'
const repository = fileURLToPath(new URL('../../..', import.meta.url))
const recipe = join(repository, 'deploy/container/Dockerfile')
const NODE_IMAGE = /^FROM (node:\S+)/m.exec(readFileSync(recipe, 'utf8'))![1]!
const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt'

/** The chart, the manual and the tests do not change the programs in the image. */
const SOURCES = ['packages', 'proto', 'scripts', '*.json', 'deploy/container', '.dockerignore']
const NOT_SOURCES = ['*.test.ts', '*.md', 'deploy/helm', 'docs', 'test-cluster']
const BUILDS = 'localhost/kavka-build'
const BUILDS_KEPT = 4

export interface ImageOptions {
  /** Replaces the Dockerfile's first stage, which compiles everything, with `npm pack` of the built checkout. */
  readonly packsOnHost?: boolean | undefined
}

/** Builds the Dockerfile and tags the image, unless an image of the same sources exists. */
export function buildImage(name: string, { packsOnHost = false }: ImageOptions = {}): void {
  installEngine()
  const complete = `${BUILDS}:${sourceDigest()}`
  const built = packsOnHost && !exists(complete) ? `${complete}-packed` : complete
  if (!exists(built)) {
    if (!exists(`docker.io/library/${NODE_IMAGE}`)) buildNodeImage()
    if (packsOnHost) buildFromPackage(built)
    else buildFile(repository, recipe, built)
    const newestFirst = podman('images', '--quiet', '--sort', 'created', BUILDS).trim().split('\n')
    for (const id of [...new Set(newestFirst)].slice(BUILDS_KEPT)) ask('podman', 'rmi', id)
  }
  podman('tag', built, name)
}

/** Writes the image in the format of `docker save`. `name` has no registry, as in `kavka:current`. */
export function saveImage(name: string, archive: string, options: ImageOptions = {}): void {
  buildImage(`docker.io/library/${name}`, options)
  rmSync(archive, { force: true })
  podman('save', '--output', archive, `docker.io/library/${name}`)
}

function exists(image: string): boolean {
  return ask('podman', 'image', 'exists', image).status === 0
}

function sourceDigest(): string {
  const paths = [...SOURCES, ...NOT_SOURCES.map((path) => `:!${path}`)]
  const files = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...paths], {
    cwd: repository,
    encoding: 'utf8',
  })
  const hash = createHash('sha256')
  for (const file of files.split('\0').toSorted())
    if (file !== '' && existsSync(join(repository, file)))
      hash.update(file).update(readFileSync(join(repository, file)))
  return hash.digest('hex').slice(0, 16)
}

function buildFromPackage(name: string): void {
  inTemporaryDirectory((folder) => {
    execFileSync('npm', ['pack', '--silent', '--pack-destination', folder], {
      cwd: repository,
      stdio: ['ignore', 'ignore', 'inherit'],
    })
    const text = readFileSync(recipe, 'utf8').replace(
      /^FROM \S+ AS package\n[^]*?\n\n/m,
      'FROM scratch AS package\nCOPY kavka-*.tgz /package/\n\n',
    )
    build(folder, text, name)
  })
}

/** Builds an image with systemd and Kavka installed. */
export function buildMachineImage(): string {
  const name = 'localhost/kavka-machine:test'
  inTemporaryDirectory((folder) =>
    build(
      folder,
      [
        `FROM ${IMAGE}`,
        'USER 0',
        'ENV KAVKA_IMAGE=',
        'RUN apt-get update -q && apt-get install -y -q --no-install-recommends systemd systemd-sysv dbus',
        'CMD ["/sbin/init"]',
      ].join('\n'),
      name,
    ),
  )
  return name
}

/** Builds an image that starts the Prometheus program with the user and the defaults of prom/prometheus. */
export function buildPrometheusImage(program: string): string {
  const name = 'localhost/prometheus:test'
  inTemporaryDirectory((folder) => {
    cpSync(program, join(folder, 'prometheus'))
    build(
      folder,
      [
        'FROM localhost/debian:bookworm',
        'COPY prometheus /bin/prometheus',
        'RUN install -d -o nobody /prometheus',
        'USER nobody',
        'ENTRYPOINT ["/bin/prometheus"]',
      ].join('\n'),
      name,
    )
  })
  return name
}

function buildNodeImage(): void {
  const root = join(cache, 'debian')
  if (!existsSync(join(root, 'etc/debian_version')))
    execFileSync('debootstrap', ['--variant=minbase', 'bookworm', root], { stdio: ['ignore', 'ignore', 'inherit'] })
  const archive = join(cache, 'debian.tar')
  execFileSync('tar', ['-C', root, '-cf', archive, '.'])
  podman('import', archive, 'localhost/debian:bookworm')
  rmSync(archive)
  const npm = join(execFileSync('npm', ['root', '--global'], { encoding: 'utf8' }).trim(), 'npm')
  inTemporaryDirectory((folder) => {
    cpSync(process.execPath, join(folder, 'node'), { dereference: true })
    cpSync(npm, join(folder, 'npm'), { recursive: true, dereference: true })
    build(
      folder,
      [
        'FROM localhost/debian:bookworm',
        'RUN apt-get update -q && apt-get install -y -q --no-install-recommends libatomic1',
        'COPY node /usr/local/bin/node',
        'COPY npm /usr/local/lib/node_modules/npm',
        'RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm && chmod +x /usr/local/lib/node_modules/npm/bin/*.js',
      ].join('\n'),
      `docker.io/library/${NODE_IMAGE}`,
    )
  })
}

function build(folder: string, text: string, name: string): void {
  writeFileSync(join(folder, 'Dockerfile'), text)
  buildFile(folder, join(folder, 'Dockerfile'), name)
}

/** Build steps trust the same CA certificates as this host. */
function buildFile(folder: string, file: string, name: string): void {
  const trust = join(cache, 'trust')
  mkdirSync(trust, { recursive: true })
  writeFileSync(join(trust, 'npmrc'), existsSync(CERTIFICATES) ? 'cafile=/trust/ca-certificates.crt\n' : '')
  if (existsSync(CERTIFICATES)) cpSync(CERTIFICATES, join(trust, 'ca-certificates.crt'), { dereference: true })
  podman(
    'build',
    '--layers=false',
    '--pull=never',
    '--file',
    file,
    '--format',
    'docker',
    '--volume',
    `${trust}:/trust:ro`,
    '--volume',
    `${join(trust, 'npmrc')}:/root/.npmrc:ro`,
    '--tag',
    name,
    folder,
  )
}

function inTemporaryDirectory(body: (folder: string) => void): void {
  const folder = mkdtempSync(join(tmpdir(), 'kavka-image-'))
  try {
    body(folder)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
