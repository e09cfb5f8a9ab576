// Runs `main` of a bundle, or of the compiled modules when they are newer, with Node's compile cache.
'use strict'
const { setDefaultResultOrder } = require('node:dns')
const { enableCompileCache } = require('node:module')
const { setFlagsFromString } = require('node:v8')
const { bundleFile, isBundleNewest } = require('./newest-build.cjs')

const NODE_COMMANDS = ['dev', 'server']

/** `word` is the subcommand of `kavka`, if there is one. */
exports.launchKavka = (word, argv) => {
  return launch(NODE_COMMANDS.includes(word) ? 'kavka' : 'commands', () => import('../dist/main.js'), argv)
}

/** Runs one of the `kafka-*` tools. */
exports.launchTool = (...args) => launch('tools', () => import('@kavka/tools'), ...args)

async function launch(bundle, modules, ...args) {
  // These threads mostly wait for fsync, and file systems serve concurrent syncs much faster than serial ones.
  process.env.UV_THREADPOOL_SIZE ??= '16'
  // Match Java, which prefers the IPv4 address of a name such as `localhost` for both listening and connecting.
  setDefaultResultOrder('ipv4first')
  enableCompileCache()
  const { main } = isBundleNewest(bundle) ? require(bundleFile(bundle)) : await modules()
  // Maglev's on-stack replacement miscompiles loops in Node.js 26 (docs/contribute/optimizations.md). The flag applies
  // to all threads. It is set after loading, because V8 rejects the compile caches once a flag has changed.
  setFlagsFromString('--no-maglev-osr')
  await main(...args)
}
