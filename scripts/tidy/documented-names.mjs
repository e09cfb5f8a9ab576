// Checks that the commands, options and `kavka.*` settings in the README and the manual exist.

const COMMAND_REFERENCE = 'docs/reference/commands.md'
/** A command begins a line or a code span, or follows a prompt, a pipe or `sudo`. */
const COMMAND = /(?:^\s*|`|[$|] |sudo )kavka ([a-z][^`|#;&]*)/g
const OPTION = /(?<![\w-])--[a-z][\w-]*/g
const SETTING = /`(kavka(?:\.[a-z0-9]+){2,})(?=[`=])/g
/** The reference describes these once, instead of with each command. */
const SHARED_OPTIONS = ['--brokers', '--profile', '--command-config', '--property', '--json', '--help']

/** Returns one message per unknown name. `texts` holds the text files as `{ path, text }`. */
export function checkDocumentedNames(texts) {
  const commands = commandsOf(texts.find(({ path }) => path === COMMAND_REFERENCE).text)
  const sources = texts.filter(({ path }) => /^packages\/.*(?<!\.test)\.ts$|\/configuration\.md$/.test(path))
  const names = new Set(sources.flatMap(({ text }) => text.match(/kavka\.[\w.]*\w/g) ?? []))
  const problemsOf = (line) => [
    ...Array.from(line.matchAll(COMMAND)).flatMap(([, words]) => commandProblems(words.trim(), commands)),
    ...Array.from(line.matchAll(SETTING))
      .filter(([, name]) => !names.has(name))
      .map(([, name]) => `no setting is named ${name}`),
  ]
  return texts
    .filter(({ path }) => /^(README|docs\/(?!contribute\/).*)\.md$/.test(path))
    .flatMap(({ path, text }) =>
      text.split('\n').flatMap((line, index) => problemsOf(line).map((problem) => `${path}:${index + 1}: ${problem}`)),
    )
}

/** The reference is generated from the command tree, so this check needs no build. The longest name comes first. */
function commandsOf(reference) {
  return reference
    .split(/^#+ /m)
    .flatMap((section) => {
      const name = /^`kavka ([a-z -]*[a-z])/.exec(section)?.[1]
      if (name === undefined) return []
      const options = [...SHARED_OPTIONS, ...(section.match(OPTION) ?? [])]
      const group = section.includes('(the default command)') ? name.replace(/ \S+$/, '') : null
      return [{ name, options, group }]
    })
    .sort((left, right) => right.name.length - left.name.length)
}

function commandProblems(words, commands) {
  const command = commands.find(
    ({ name, group }) => `${words} `.startsWith(`${name} `) || (group !== null && words.startsWith(`${group} -`)),
  )
  if (command === undefined) {
    const isGroup = commands.some(({ name }) => name.startsWith(`${words} `))
    return isGroup ? [] : [`kavka ${words} is not in ${COMMAND_REFERENCE}`]
  }
  // The words after `--` belong to another program.
  return (words.split(' -- ')[0].match(OPTION) ?? [])
    .filter((option) => !command.options.includes(option))
    .map((option) => `kavka ${command.name} has no option ${option}`)
}
