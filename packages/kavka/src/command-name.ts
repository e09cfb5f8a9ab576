/**
 * The inputs for working out how the user invokes this command. A printed command must start this program, never an
 * unrelated package of the same name.
 */
import { realpathSync } from 'node:fs'
import { delimiter, dirname, join, relative, resolve } from 'node:path'

export interface Surroundings {
  /** The path that this process was started with. */
  readonly program: string
  readonly workingDirectory: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Returns the real path, or null if the file does not exist. */
  readonly resolved: (path: string) => string | null
}

const PACKAGE_COMMANDS = join('node_modules', '.bin')

/** Returns `kavka` if the shell finds this program on the PATH, otherwise a path to it. */
export function commandName(
  { program, workingDirectory, environment, resolved }: Surroundings = ownSurroundings(),
): string {
  const own = resolved(program)
  const isOwn = (directory: string): boolean => own !== null && resolved(join(directory, 'kavka')) === own
  // npm adds directories to the PATH that the user's own shell does not have.
  const isUnderNpm = environment['npm_execpath'] !== undefined
  const directories = (environment['PATH'] ?? '')
    .split(delimiter)
    .filter((directory) => directory !== '' && !(isUnderNpm && directory.endsWith(PACKAGE_COMMANDS)))
  if (directories.some(isOwn)) return 'kavka'
  for (let directory = resolve(workingDirectory); ; directory = dirname(directory)) {
    const commands = join(directory, PACKAGE_COMMANDS)
    if (isOwn(commands)) return join(relative(workingDirectory, commands), 'kavka')
    if (directory === dirname(directory)) return `node ${shellWord(own ?? program)}`
  }
}

/** Quotes an argument of a printed command, if necessary. The command prompt of Windows has no single quotes. */
export function shellWord(word: string): string {
  if (process.platform === 'win32') return /^[\w./:=\\-]+$/.test(word) ? word : `"${word}"`
  return /^[\w./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`
}

function ownSurroundings(): Surroundings {
  return { program: process.argv[1] ?? 'kavka', workingDirectory: process.cwd(), environment: process.env, resolved }
}

function resolved(path: string): string | null {
  try {
    return realpathSync(path)
  } catch {
    return null
  }
}
