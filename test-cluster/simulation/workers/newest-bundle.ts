/** Bundles the simulation and the product into one file, and rebuilds it when either changes. */
import { existsSync, globSync, mkdirSync, readdirSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const simulation = join(import.meta.dirname, '..')
const project = join(simulation, '..', '..')
const bundle = join(project, '.cache', 'simulation.mjs')

/** Native modules and lazily loaded dependencies. */
const external = [
  'classic-level',
  '@node-rs/crc32',
  'lz4-napi',
  'snappy',
  'prom-client',
  'node-forge',
  'jose',
  '@aws-sdk/credential-provider-node',
  '@grpc/proto-loader',
]
/** Bundled CommonJS packages call `require` at run time. */
const banner = "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);"

/** Returns the path of an up-to-date bundle. `entry` must be the same on every call. */
export async function newestBundle(entry: string): Promise<string> {
  if (modifiedMs(bundle) > newestSourceMs()) return bundle
  const begun = new Date()
  const { build, stop } = await import('esbuild')
  const { outputFiles } = await build({
    entryPoints: [entry],
    outfile: bundle,
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    external,
    banner: { js: banner },
    // For the stack traces of failures.
    sourcemap: 'linked',
    sourcesContent: false,
    logLevel: 'warning',
  })
  await stop()
  for (const { path, contents } of outputFiles) replace(path, contents, begun)
  return bundle
}

/**
 * Replaces the file atomically, because other workers may be building or running it. The modification time is set to
 * the start of the build. A source file that changed during the build then counts as newer than the bundle.
 */
function replace(path: string, contents: Uint8Array, modified: Date): void {
  const written = `${path}.${process.pid}`
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(written, contents)
  utimesSync(written, modified, modified)
  renameSync(written, path)
}

/**
 * Returns the latest modification time of the simulation sources, the compiled packages and the installed dependencies.
 */
function newestSourceMs(): number {
  const packages = join(project, 'packages')
  const files = [
    ...readdirSync(simulation, { recursive: true, encoding: 'utf8' }).map((name) => join(simulation, name)),
    ...globSync('{*,features/*,libraries/*}/tsconfig.tsbuildinfo', { cwd: packages }).map((file) =>
      join(packages, file),
    ),
    join(project, 'package-lock.json'),
  ]
  return Math.max(...files.map(modifiedMs))
}

function modifiedMs(path: string): number {
  return existsSync(path) ? statSync(path).mtimeMs : 0
}
