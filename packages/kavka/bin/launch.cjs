// Runs `main` of a bundle, or of the compiled modules when they are newer, with a code cache.
'use strict'
const { setDefaultResultOrder } = require('node:dns')
const { enableCompileCache } = require('node:module')
const { setFlagsFromString } = require('node:v8')
const { requireCached } = require('./code-cache.cjs')
const { bundleFile, isBundleNewest } = require('./newest-build.cjs')

const NODE_COMMANDS = ['dev', 'server']

/** `word` is the subcommand of `kavka`, if there is one. */
exports.launchKavka = (word, argv) => {
  const modules = () => import('../dist/main.js')
  if (NODE_COMMANDS.includes(word)) return launch('kavka', require, modules, argv)
  return launch('commands', (file) => loadCommand(file, word), modules, argv)
}

/** Runs one of the `kafka-*` tools. */
exports.launchTool = (...args) => launch('tools', require, () => import('@kavka/tools'), ...args)

async function launch(bundle, load, modules, ...args) {
  // These threads mostly wait for fsync, and file systems serve concurrent syncs much faster than serial ones.
  process.env.UV_THREADPOOL_SIZE ??= '16'
  // Match Java, which prefers the IPv4 address of a name such as `localhost` for both listening and connecting.
  setDefaultResultOrder('ipv4first')
  enableCompileCache()
  const { main } = isBundleNewest(bundle) ? load(bundleFile(bundle)) : await modules()
  disableMaglevOsr()
  await main(...args)
}

function loadCommand(file, word) {
  // Nearly every command needs these modules, and their built-in caches are valid only until the flag changes.
  require('node:net')
  require('node:os')
  void performance.now()
  require('node:tty')
  // The cache is written after the change, so it must also be read after it.
  disableMaglevOsr()
  return requireCached(file, word)
}

/**
 * Maglev's on-stack replacement miscompiles loops in Node.js 26 (packages/kavka/README.md). The flag applies to
 * all threads. Set it late, because V8 rejects every code cache that was written with other flags.
 */
function disableMaglevOsr() {
  setFlagsFromString('--no-maglev-osr')
}
