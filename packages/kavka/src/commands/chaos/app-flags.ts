/** Validates the flags of `kavka chaos app`, and turns them back into a command line. */
import { APP_EXPERIMENTS } from '@kavka/chaos'
import type { AppOptions } from '@kavka/chaos'
import { topicNameProblem } from '@kavka/protocol'
import { wholeNumber } from '../../session/client-options.ts'
import { parseTimeout } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'

export interface AppFlags {
  readonly input?: string
  readonly output?: readonly string[]
  readonly check?: string
  readonly record: string
  readonly partitions: string
  readonly port?: string
  readonly experiment?: readonly string[]
  readonly exactlyOnce?: boolean
  readonly timeout: string
  readonly report: string
  readonly json?: boolean
}

export const APP_DEFAULTS = { record: '{"id":"{id}"}', partitions: '3', timeout: '30s', report: 'kavka-chaos-report' }

export function appOptionsOf(command: readonly string[], flags: AppFlags): AppOptions {
  const { input = null, check = null, record } = flags
  const outputs = [...new Set(flags.output)]
  for (const topic of input === null ? outputs : [input, ...outputs]) {
    const problem = topicNameProblem(topic)
    if (problem !== null) throw new UsageError(`kavka: invalid topic '${topic}': ${problem}`)
  }
  if (input !== null && outputs.length === 0 && check === null)
    throw new UsageError('kavka: --input needs --output or --check, which show whether a record was processed')
  if (input !== null && outputs.includes(input))
    throw new UsageError('kavka: --input and --output must be different topics')
  if (input === null && (check !== null || record !== APP_DEFAULTS.record))
    throw new UsageError('kavka: --check and --record need --input')
  if (!record.includes('{id}'))
    throw new UsageError(`kavka: --record must contain {id}, as in '${APP_DEFAULTS.record}'`)
  return {
    command,
    input,
    outputs,
    check,
    record,
    partitions: numberBetween('--partitions', flags.partitions, 1, 100),
    port: flags.port === undefined ? null : numberBetween('--port', flags.port, 1_024, 65_533),
    experiments: experimentsOf(flags.experiment),
    exactlyOnce: flags.exactlyOnce === true,
    timeoutMs: parseTimeout(flags.timeout),
    reportDirectory: flags.report,
  }
}

function numberBetween(flag: string, text: string, min: number, max: number): number {
  const number = wholeNumber(flag, min)(text)
  if (number > max) throw new UsageError(`kavka: ${flag} must be at most ${max}, not '${text}'`)
  return number
}

function experimentsOf(wanted: readonly string[] | undefined): readonly string[] {
  if (wanted === undefined) return APP_EXPERIMENTS.filter(({ isOptional }) => !isOptional).map(({ name }) => name)
  const names = APP_EXPERIMENTS.map(({ name }) => name)
  const unknown = wanted.find((name) => name !== 'all' && !names.includes(name))
  if (unknown !== undefined)
    throw new UsageError(`kavka: unknown experiment '${unknown}'; use ${names.join(', ')} or all`)
  return wanted.includes('all') ? names : wanted
}

/** The arguments that run one experiment again, quoted for a POSIX shell. */
export function repeatArguments(command: readonly string[], flags: AppFlags, experiment: string): string {
  const defaults: Partial<AppFlags> = APP_DEFAULTS
  const words = (['input', 'output', 'check', 'record', 'partitions', 'port', 'timeout', 'report'] as const)
    .filter((name) => flags[name] !== defaults[name])
    .flatMap((name) => [flags[name] ?? []].flat().flatMap((value) => [`--${name}`, value]))
  return [...words, ...(flags.exactlyOnce ? ['--exactly-once'] : []), '--experiment', experiment, '--', ...command]
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`))
    .join(' ')
}
