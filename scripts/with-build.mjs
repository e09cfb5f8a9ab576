// Installs and builds if needed, then runs a TypeScript program from test-cluster/.
import { build, ensureInstalled, runNode } from './toolchain.mjs'

const [program, ...args] = process.argv.slice(2)
ensureInstalled()
build()
runNode(program, ...args)
