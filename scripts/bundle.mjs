// Bundles the output of `tsc -b` with esbuild. Each bundle is one file that contains all its JavaScript, including
// what it imports lazily, so a running process never reads code from a package that has been upgraded on disk.
// The exception is AWS's credential chain. It contains no Kavka code, so its version need not match.
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import newestBuild from '../packages/kavka/bin/newest-build.cjs'
import { buildWeb } from './build-web.mjs'
import { buildClientPackage } from './bundle/client-package.mjs'
import { lazyModules } from './bundle/lazy-modules.mjs'
import { writeBundle } from './bundle/write-bundle.mjs'
import { publishDeclarations } from './publish-declarations.mjs'
import { noticesOf, noticesText } from './notices/notices.mjs'
import { packageAt } from './tidy/layers.mjs'

const { bundleFile, isBundleNewest } = newestBuild
const packages = fileURLToPath(new URL('../packages/', import.meta.url))

/** The entry point of each bundle. */
const BUNDLES = {
  kavka: '../scripts/bundle/node-entry.mjs',
  client: 'libraries/client-api/dist/index.js',
  streams: 'libraries/streams/dist/index.js',
  commands: 'kavka/dist/main.js',
  tools: 'tools/dist/index.js',
  'aws-credential-chain': 'features/object-store/dist/s3/aws-credential-chain.js',
  'batch-thread-main': 'storage/dist/log/batch-workers/batch-thread-main.js',
  'cleaning-thread-main': 'storage/dist/log/cleaner/thread/cleaning-thread-main.js',
}

/** The packages that a library may contain. An application that imports it must load no server code. */
const LIBRARIES = {
  client: ['client-api', 'client', 'kernel', 'protocol', 'security'],
  streams: ['streams', 'schemas', 'client-api', 'client', 'kernel', 'protocol', 'security'],
}

/** Native modules, and a loader that grpc-js needs only for a service that Kavka does not offer. */
const EXTERNAL = ['classic-level', '@node-rs/crc32', 'lz4-napi', 'snappy', '@grpc/proto-loader']

/** A few commands need the node's code. They load it from the node's bundle, so that all others start faster. */
const nodeInItsOwnBundle = {
  name: 'node-in-its-own-bundle',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/(run-node|run-host|run-child|recover|check-settings|examine-bucket)\.js$/ }, () => ({
      path: './kavka.cjs',
      external: true,
    })),
}

const testClusterInItsOwnBundle = {
  name: 'test-cluster-in-its-own-bundle',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/testing\/bundle-entry\.js$/ }, () => ({ path: './kavka-testing.cjs', external: true })),
}

const credentialChainInItsOwnBundle = {
  name: 'credential-chain-in-its-own-bundle',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/aws-credential-chain\.js$/ }, () => ({
      path: './aws-credential-chain.cjs',
      external: true,
    })),
}

const commit = process.env.KAVKA_COMMIT || checkedOutCommit()
const commitFile = join(dirname(bundleFile('kavka')), 'commit.txt')
const isOfCommit = existsSync(commitFile) && readFileSync(commitFile, 'utf8') === (commit ?? '')

if ((await buildWeb()) || !isOfCommit || !Object.keys(BUNDLES).every(isBundleNewest)) {
  const directory = dirname(bundleFile('kavka'))
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  for (const name of ['index', 'testing']) publishDeclarations(join(packages, `kavka/dist/${name}.d.ts`), directory)
  publishDeclarations(join(packages, 'libraries/streams/dist/index.d.ts'), join(directory, 'streams-types'), {
    '@kavka/client-api': join(directory, 'client-types/index.cjs'),
  })
  publishDeclarations(join(packages, 'libraries/client-api/dist/index.d.ts'), join(directory, 'client-types'))
  cpSync(join(packages, 'console/dist/web'), join(directory, 'console'), { recursive: true })
  const notices = await Promise.all(Object.entries(BUNDLES).map(([name, entry]) => bundle(name, entry)))
  const ofWeb = readFileSync(join(directory, 'console/licenses.txt'), 'utf8')
  writeFileSync(join(directory, 'THIRD-PARTY-NOTICES.txt'), noticesText([...notices, ofWeb]))
  // import() finds only the CommonJS exports that the source text names.
  const names = '{ startCluster, startSandbox }'
  writeFileSync(
    bundleFile('kavka-testing'),
    `const ${names} = require('./kavka.cjs').loadTesting()\nmodule.exports = ${names}\n`,
  )
  await buildClientPackage()
  writeFileSync(commitFile, commit ?? '')
}

/** Naming the Git directory keeps a source archive from taking the commit of a repository around it. */
function checkedOutCommit() {
  const args = ['--git-dir', join(packages, '../.git'), 'rev-parse', '--short=8', 'HEAD']
  const { status, stdout } = spawnSync('git', args, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : null
}

/** Resolves with the bundle's third-party notices. */
async function bundle(name, entry) {
  const inputs = await writeBundle({
    entryPoints: [join(packages, entry)],
    outfile: bundleFile(name),
    isLibrary: name in LIBRARIES,
    external: EXTERNAL,
    define: { 'import.meta.url': 'kavkaBundleUrl', KAVKA_BUILD_COMMIT: JSON.stringify(commit) },
    banner: { js: "'use strict'; const kavkaBundleUrl = require('node:url').pathToFileURL(__filename).href;" },
    // `code-cache.cjs` runs the commands as a script, which has no `import()`.
    supported: { 'dynamic-import': name !== 'commands' },
    plugins:
      name === 'commands'
        ? [nodeInItsOwnBundle, testClusterInItsOwnBundle, lazyModules]
        : [credentialChainInItsOwnBundle],
  })
  if (name === 'commands' && inputs.some((path) => path.includes('packages/node/')))
    throw new Error('a command imports @kavka/node; export it from program.ts and add it to nodeInItsOwnBundle')
  if (name in LIBRARIES) checkLibrary(name, inputs)
  return noticesText(noticesOf(inputs))
}

function checkLibrary(name, inputs) {
  const foreign = inputs.find((path) => path.startsWith('packages/') && !LIBRARIES[name].includes(packageAt(path).name))
  if (foreign !== undefined) throw new Error(`kavka/${name} must load no server code, but imports ${foreign}`)
}
