/**
 * For each tool in packages/tools, generates a launcher in packages/kavka/bin/kafka and two `bin` entries in the
 * package.json files and the lockfile. Also lists all commands in docs/reference/commands.md, and writes the JSON
 * Schema of `kavka apply`. `--check` writes nothing and fails if a file would change.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './toolchain.mjs'

const { toolNames } = await import('../packages/tools/dist/index.js')
const { commandTree } = await import('../packages/kavka/dist/command-tree.js')
const { jsonSchema } = await import('../packages/kavka/dist/apply/file/format.js')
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

write(join(root, 'docs/reference/apply.schema.json'), `${JSON.stringify(jsonSchema(), null, 2)}\n`)

/** These options are documented once, at the top of the page. */
const SHARED = ['--brokers', '--profile', '--command-config', '--property', '--json']
const MARK = '<!-- From here on written by `npm run gen:commands`. -->\n'
const page = join(root, 'docs/reference/commands.md')
const commands = (await commandTree()).commands.flatMap((command) => runnableCommands(command, 'kavka'))
const common = commonOptions(commands)
write(
  page,
  `${readFileSync(page, 'utf8').split(MARK)[0]}${MARK}
## Common options

Each command names those of these options that it takes.

${tableOf([...common])}
## All commands

${commands.map((command) => sectionOf(command)).join('\n')}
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

/** Returns the usage, the description, and the `[term, text]` rows of the arguments and options of each command. */
function runnableCommands(command, parent) {
  if (command._hidden === true) return []
  const name = `${parent} ${command.name()}`
  const below = command.commands.flatMap((one) => runnableCommands(one, name))
  if (command.commands.length > 0 && command.registeredArguments.length === 0) return below
  const help = command.createHelp()
  const speaksToCluster = command.options.some(({ long }) => long === '--profile')
  const options = command.options.filter(({ hidden, long }) => !hidden && !(speaksToCluster && SHARED.includes(long)))
  const rows = [
    ...command.registeredArguments
      .filter(({ description }) => description !== '')
      .map((argument) => [argument.name(), help.argumentDescription(argument)]),
    ...options.map((option) => [option.flags, help.optionDescription(option).replace(' (default: [])', '')]),
  ]
  const terms = command.registeredArguments.map((argument) => usageOf(command, help.argumentTerm(argument)))
  return [{ usage: [name, ...terms].join(' '), description: command.description(), rows }, ...below]
}

/** Maps the flags of each option that three or more commands share to its most frequent description. */
function commonOptions(all) {
  const options = all.flatMap(({ rows }) => rows).filter(([term]) => term.startsWith('-'))
  const uses = ([term, text]) => options.filter((other) => other[0] === term && other[1] === text).length
  const frequent = options.filter((row) => uses(row) >= 3)
  return new Map(frequent.filter((row) => frequent.every((other) => other[0] !== row[0] || uses(other) <= uses(row))))
}

function sectionOf({ usage, description, rows }) {
  const isCommon = ([term, text]) => common.get(term) === text
  const names = rows.filter(isCommon).map(([term]) => `\`${/--[\w-]+/.exec(term)[0]}\``)
  const takes = names.length === 0 ? '' : ` [Common options](#common-options): ${names.join(', ')}.`
  const own = rows.filter((row) => !isCommon(row))
  const head = `### \`${usage}\`\n\n${description[0].toUpperCase()}${description.slice(1)}.${takes}\n`
  return own.length === 0 ? head : `${head}\n${tableOf(own)}`
}

function tableOf(rows) {
  const lines = rows.map(([term, text]) => `| \`${term.replaceAll('|', '\\|')}\` | ${text.replaceAll('|', '\\|')} |\n`)
  return `| option | |\n|---|---|\n${lines.join('')}`
}

function usageOf(command, term) {
  const argument = command.registeredArguments.find((one) => one.name() === term)
  const shown = `${term}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${shown}>` : `[${shown}]`
}
