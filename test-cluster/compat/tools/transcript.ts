import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CommandResult } from '../../support/apache-kafka/kafka-tools.ts'
import { goldenDirectories, normalize } from './normalize.ts'

/**
 * A transcript looks like terminal output and also defines the session:
 *
 *     file moves.json              a file of the working directory, up to the next empty line
 *     {"version":1, …}
 *
 *     # unordered                  a note on the next command: its lines come in any order
 *     $ kafka-topics B --list      B is --bootstrap-server and the cluster's address,
 *                                  {dir} the working directory, {golden} data that Kafka wrote
 *     orders
 *     (exit 0)
 *
 * `{help}` in the output is a placeholder for the tool's table of options, which appears earlier in the transcript.
 * `< NAME` at the end of a command gives it a file as standard input. The notes: `unordered`; `scattered` (unordered,
 * with any indentation); `shape` (numbers, ids and the widths of columns differ); `varies` (only the exit code counts);
 * `until TEXT` (repeated until TEXT is printed).
 */
export type Part = string | Step

export interface Step {
  readonly note: string
  /** The command line without the `$` prompt. */
  readonly command: string
  readonly output: string
}

export type RunCommand = (tool: string, args: readonly string[], input: string) => Promise<CommandResult>

export interface Surroundings {
  readonly bootstrap?: string
  readonly directory: string
}

export function parseTranscript(text: string): Part[] {
  const parts: Part[] = []
  let end = 0
  for (const match of text.matchAll(/^(?:# (.*)\n)?\$ (.*)\n((?:(?!# |\$ |file ).*\n)*?\(exit .*\)\n)?/gm)) {
    const [whole, note = '', command, output = ''] = match
    parts.push(text.slice(end, match.index), { note, command: command!, output })
    end = match.index + whole.length
  }
  return [...parts, text.slice(end)].filter((part) => part !== '')
}

export function formatTranscript(parts: readonly Part[]): string {
  return parts
    .map((part) =>
      typeof part === 'string'
        ? part
        : `${part.note === '' ? '' : `# ${part.note}\n`}$ ${part.command}\n${part.output}`,
    )
    .join('')
}

/** Keeps the first table of options in a transcript and replaces repetitions with `{help}`. */
function withoutRepeatedHelp(parts: readonly Part[]): Part[] {
  const seen = new Set<string>()
  return parts.map((part) =>
    typeof part === 'string'
      ? part
      : {
          ...part,
          output: part.output.replaceAll(/^Option +Description *\n[^]*?(?=^\(exit |^\(stderr\)\n)/gm, (help) => {
            if (seen.has(help)) return '{help}\n'
            seen.add(help)
            return help
          }),
        },
  )
}

/**
 * Runs every command of a transcript and returns the transcript with the actual output. A command is retried while
 * `accepts` rejects its output.
 */
export async function replay(
  parts: readonly Part[],
  run: RunCommand,
  surroundings: Surroundings,
  accepts: (step: Step, output: string) => boolean = () => true,
): Promise<Part[]> {
  const played: Part[] = []
  const files = new Map<string, string>()
  for (const part of parts) {
    if (typeof part === 'string') {
      for (const [, name, content] of part.matchAll(/^file (\S+)\n([^]*?)\n\n/gm)) {
        files.set(name!, `${content!.replaceAll('{dir}', surroundings.directory)}\n`)
        writeFileSync(join(surroundings.directory, name!), files.get(name!)!)
      }
      played.push(part)
    } else {
      played.push({ ...part, output: await outputOf(part, run, surroundings, files, accepts) })
    }
  }
  return withoutRepeatedHelp(played)
}

async function outputOf(
  step: Step,
  run: RunCommand,
  surroundings: Surroundings,
  files: ReadonlyMap<string, string>,
  accepts: (step: Step, output: string) => boolean,
): Promise<string> {
  const { command, note } = step
  const [, line, inputName] = /^(.*?)(?: < (\S+))?$/.exec(command)!
  const [tool, ...args] = splitWords(line!).flatMap((word) => expand(word, surroundings))
  const awaited = note.startsWith('until ') ? note.slice('until '.length) : undefined
  for (let attempt = 1; ; attempt += 1) {
    const result = await run(tool!, args, inputName === undefined ? '' : files.get(inputName)!)
    const output = format(result, note, surroundings)
    if (
      awaited === undefined
        ? accepts(step, output) || attempt === 10
        : result.stdout.includes(awaited) || attempt === 100
    )
      return output
    await new Promise((resolve) => {
      setTimeout(resolve, 100)
    })
  }
}

function format({ stdout, stderr, exitCode }: CommandResult, note: string, surroundings: Surroundings): string {
  const exit = `(exit ${exitCode})\n`
  if (note === 'varies') return exit
  const output = note === 'shape' ? shapeOf(normalize(stdout, surroundings)) : normalize(stdout, surroundings)
  const errors = normalize(stderr, surroundings)
  const lines = note === 'scattered' ? output.split('\n').map((line) => line.trim()) : output.split('\n')
  const sorted = note === 'unordered' || note === 'scattered' ? lines.toSorted().join('\n').trimStart() : output
  return `${endLine(sorted)}${errors === '' ? '' : `(stderr)\n${endLine(errors)}`}${exit}`
}

function shapeOf(text: string): string {
  return text
    .replaceAll(/[\w-]{22}/g, '<id>')
    .replaceAll(/\d+/g, '0')
    .replaceAll(/ +/g, ' ')
}

function endLine(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}⏎\n`
}

/** Splits a line into words as a shell does, honoring single and double quotes. */
function splitWords(line: string): string[] {
  return [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) =>
    word.replaceAll(
      /'([^']*)'|"([^"]*)"/g,
      (_, single: string | undefined, double: string | undefined) => single ?? double ?? '',
    ),
  )
}

function expand(word: string, { bootstrap = '127.0.0.1:1', directory }: Surroundings): string[] {
  if (word === 'B') return ['--bootstrap-server', bootstrap]
  return [
    word.replaceAll('{dir}', directory).replaceAll('{golden}', goldenDirectories).replaceAll('{bootstrap}', bootstrap),
  ]
}
