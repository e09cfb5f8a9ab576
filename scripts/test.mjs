// `npm test`: installs and builds what is missing, then runs every test. Arguments go to Jest.
import { join } from 'node:path'
import { build, ensureInstalled, node, root, run } from './toolchain.mjs'

// A Jest worker runs thousands of functions briefly, so it gains from early optimization with little inlining. These
// flags save about a tenth of its CPU time. The nodes that tests start as processes keep V8's defaults.
const V8_FLAGS = [
  '--no-flush-bytecode',
  '--no-allocation-site-pretenuring',
  '--invocation-count-for-maglev=150',
  '--max-inlined-bytecode-size-cumulative=400',
]

ensureInstalled()
build()
run(node, [...V8_FLAGS, join(root, 'node_modules/jest/bin/jest.js'), ...process.argv.slice(2)])
