/**
 * For each tool in packages/tools, generates a launcher in packages/kavka/bin/kafka and two `bin` entries in the
 * package.json files and the lockfile. Also lists all commands in docs/reference/commands.md. `--check` writes nothing
 * and fails if a file would change.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './toolchain.mjs'

const { toolNames } = await import('../packages/tools/dist/index.js')
const { commandTree } = await import('../packages/kavka/dist/command-tree.js')
const kavka = join(root, 'packages/kavka')

const bin = { kavka: './bin/kavka.cjs' }
for (const name of [...toolNames].sort()) {
  write(join(kavka, `bin/kafka/${name}.cjs`), "#!/usr/bin/env node\nrequire('../kafka-tool.cjs')\n", 0o755)
  bin[name] = bin[`${name}.sh`] = `./bin/kafka/${name}.cjs`
}
writeBin(join(kavka, 'package.json'), bin)
writeBin(
  join(root, 'package.json'),
  Object.fromEntries(Object.entries(bin).map(([name, file]) => [name, `packages/kavka${file.slice(1)}`])),
)
// `npm ci` links the commands listed in the lockfile.
const lockfile = join(root, 'package-lock.json')
const lock = JSON.parse(readFileSync(lockfile, 'utf8'))
for (const [path, prefix] of [
  ['', 'packages/kavka/'],
  ['packages/kavka', ''],
]) {
  lock.packages[path].bin = Object.fromEntries(
    Object.entries(bin)
      .sort(([one], [other]) => one.localeCompare(other, 'en'))
      .map(([name, file]) => [name, `${prefix}${file.slice(2)}`]),
  )
}
write(lockfile, `${JSON.stringify(lock, null, 2)}\n`)

/** These options are documented once, at the top of the page. */
const SHARED = ['--brokers', '--profile', '--command-config', '--property', '--json']
const MARK = '<!-- From here on written by `npm run gen:commands`. -->\n'
const page = join(root, 'docs/reference/commands.md')
write(
  page,
  `${readFileSync(page, 'utf8').split(MARK)[0]}${MARK}
## All commands

${(await commandTree()).commands.flatMap((command) => describe(command, 'kavka')).join('\n')}
## Kafka's tools

With the options, the output and the exit codes of Apache Kafka 4.3.1, each with and without \`.sh\`:

${[...toolNames]
  .sort()
  .map((name) => `- \`${name}\``)
  .join('\n')}
`,
)

function writeBin(path, bin) {
  write(path, `${JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), bin }, null, 2)}\n`)
}

function write(path, text, mode = 0o644) {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return
  if (!process.argv.includes('--check')) return writeFileSync(path, text, { mode })
  console.error(`${path} is out of date: npm run gen:commands`)
  process.exitCode = 1
}

/** Returns a heading, description and option list for each runnable command. */
function describe(command, parent) {
  if (command._hidden === true) return []
  const name = `${parent} ${command.name()}`
  const help = command.createHelp()
  const speaksToCluster = command.options.some(({ long }) => long === '--profile')
  const options = command.options.filter(({ hidden, long }) => !hidden && !(speaksToCluster && SHARED.includes(long)))
  const rows = [
    ...command.registeredArguments
      .filter(({ description }) => description !== '')
      .map((argument) => [argument.name(), help.argumentDescription(argument)]),
    ...options.map((option) => [option.flags, help.optionDescription(option).replace(' (default: [])', '')]),
  ]
  const isGroup = command.commands.length > 0 && command.registeredArguments.length === 0
  const own = isGroup
    ? []
    : [
        `### \`${[name, ...command.registeredArguments.map((argument) => help.argumentTerm(argument)).map((term) => usageOf(command, term))].join(' ')}\`\n`,
        `${command.description()[0].toUpperCase()}${command.description().slice(1)}.\n`,
        ...(rows.length === 0
          ? []
          : [
              `| option | |\n|---|---|\n${rows.map(([term, text]) => `| \`${term.replaceAll('|', '\\|')}\` | ${text.replaceAll('|', '\\|')} |`).join('\n')}\n`,
            ]),
      ]
  return [...own, ...command.commands.flatMap((one) => describe(one, name))]
}

function usageOf(command, term) {
  const argument = command.registeredArguments.find((one) => one.name() === term)
  const shown = `${term}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${shown}>` : `[${shown}]`
}
