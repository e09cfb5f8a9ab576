// `npm test`: installs and builds what is missing, then runs every test. Arguments go to Jest.
import { join } from 'node:path'
import V8_FLAGS from './test-world/v8-flags.cjs'
import { build, ensureInstalled, node, pinnedNode, root, run } from './toolchain.mjs'

ensureInstalled()
build()
// Another version of Node.js would reject the flags that it does not know.
const flags = node === pinnedNode ? V8_FLAGS : []
run(node, [...flags, join(root, 'node_modules/jest/bin/jest.js'), ...process.argv.slice(2)])
