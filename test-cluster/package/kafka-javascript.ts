/**
 * Builds Confluent's JavaScript client. A normal installation of that client downloads a binary or build dependencies.
 * This script instead compiles the bundled librdkafka sources against the host's libraries, once per Node.js version.
 * Optimization is off except for benchmarks, which cuts the build time to a third.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { ensureDebianPackages } from '../compat/debian.ts'
import { userEnvironment } from './installation.ts'

const PACKAGE = '@confluentinc/kafka-javascript'
const VERSION = '1.11.1'
/** The client's runtime dependencies. */
const RUNTIME = [PACKAGE, 'bindings', 'file-uri-to-path']

/** Returns the directory of the built client. An existing build is reused. */
export function builtKafkaJavascript(root: string, { optimized = false } = {}): string {
  const name = `kafka-javascript-${VERSION}-${process.versions.modules}${optimized ? '-optimized' : ''}`
  const built = join(root, '.cache', name)
  if (!existsSync(join(built, 'built'))) build(built, optimized)
  return built
}

/** Copies the client into the directory's node_modules. */
export function addKafkaJavascript(folder: string, root: string): void {
  const built = builtKafkaJavascript(root)
  for (const name of RUNTIME) {
    const isSource = (path: string): boolean => path.includes(`${PACKAGE}/deps`) || path.includes('obj.target')
    cpSync(join(built, 'node_modules', name), join(folder, 'node_modules', name), {
      recursive: true,
      filter: (path) => !isSource(path),
    })
  }
}

function build(home: string, optimized: boolean): void {
  ensureDebianPackages(
    ['g++', 'make', 'python3', 'libssl-dev', 'zlib1g-dev'],
    ['g++', '-E', '-include', 'openssl/ssl.h', '-include', 'zlib.h', '-x', 'c++', '/dev/null'],
  )
  mkdirSync(home, { recursive: true })
  writeFileSync(join(home, 'package.json'), '{}')
  const run = (
    command: string,
    args: readonly string[],
    cwd = home,
    environment: Readonly<Record<string, string>> = {},
  ): void => {
    execFileSync(command, args, {
      cwd,
      env: { ...userEnvironment(home), ...environment },
      stdio: ['ignore', 'ignore', 'inherit'],
    })
  }
  run('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', `${PACKAGE}@${VERSION}`])
  const sources = join(home, 'node_modules', PACKAGE, 'deps/librdkafka')
  const librdkafka = join(home, 'librdkafka')
  const jobs = String(availableParallelism())
  const options = ['--disable-gssapi', '--disable-curl', ...(optimized ? [] : ['--disable-optimization'])]
  run('./configure', [`--prefix=${librdkafka}`, ...options, '--CFLAGS=-g0'], sources)
  run('make', ['--silent', '-j', jobs, 'libs', 'install-subdirs'], sources)
  run('npm', ['rebuild', '--loglevel=error', PACKAGE], home, {
    npm_config_build_from_source: 'true',
    // The installation of Node.js includes its headers, which node-gyp would otherwise download.
    npm_config_nodedir: join(process.execPath, '../..'),
    JOBS: jobs,
    BUILD_LIBRDKAFKA: '0',
    // These paths must precede those of a librdkafka that is installed on the host.
    CXX: `g++ -I${join(librdkafka, 'include/librdkafka')}`,
    LDFLAGS: `-L${join(librdkafka, 'lib')} -Wl,-rpath,${join(librdkafka, 'lib')}`,
    ...(optimized ? {} : { CFLAGS: '-O0', CXXFLAGS: '-O0' }),
  })
  writeFileSync(join(home, 'built'), '')
}
