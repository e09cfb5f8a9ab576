// `npm run bench -- NAME [OPTION…]` and `npm run scenario -- NAME [OPTION…]`: runs one entry of programs.mjs.
import { programs } from './programs.mjs'
import { build, ensureInstalled, runNode } from './toolchain.mjs'

const [kind, ...args] = process.argv.slice(2)
const entries = programs[kind]
const width = Math.max(...entries.map(([name]) => name.length))
const usage = [
  `Usage: npm run ${kind} -- NAME [OPTION…]\n`,
  ...entries.map(([name, , description]) => `  ${name.padEnd(width)}  ${description}`),
].join('\n')

if (['--list', '--help', '-h'].includes(args[0])) {
  console.log(usage)
} else {
  const isNamed = args.length > 0 && !args[0].startsWith('-')
  const wanted = isNamed ? args.shift() : kind === 'bench' ? 'load' : null
  const path = entries.find(([name]) => name === wanted)?.[1]
  if (path === undefined) {
    console.error(`${isNamed ? `Unknown name "${wanted}"` : `The name of the ${kind} is missing`}.\n${usage}`)
    process.exit(2)
  }
  ensureInstalled()
  build()
  runNode(`test-cluster/${path}`, ...args)
}
