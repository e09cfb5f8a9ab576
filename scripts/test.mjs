// `npm test`: installs and builds what is missing, then runs every test. Arguments go to Jest.
import V8_FLAGS from './test-world/v8-flags.cjs'
import { build, ensureInstalled, runNode } from './toolchain.mjs'

ensureInstalled()
build()
runNode(...V8_FLAGS, 'node_modules/jest/bin/jest.js', ...process.argv.slice(2))
