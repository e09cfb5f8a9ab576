/** The options of `kavka chaos`, and the faults that they allow. */
import { Option } from 'commander'
import type { Command } from 'commander'
import { processNemeses } from '@kavka/chaos'
import type { Nemesis, NodeCommands } from '@kavka/chaos'
import { appended, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { IS_WINDOWS } from '../../supervisor/child.ts'
import { parseDuration } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'

export interface ClusterTestOptions extends ClientOptions, NodeCommands {
  readonly kubernetes?: string
  readonly namespace?: string
  readonly context?: string
  readonly compose?: string
  readonly duration?: number
  readonly faults?: string
  readonly seed?: number
  readonly partitions?: number
  readonly replicationFactor?: number
  readonly topicConfig?: readonly string[]
  readonly everyMs?: number
  readonly maxPause?: number
  readonly recoveryTimeout?: number
  readonly report: string
  readonly dryRun?: true
  readonly yes?: true
}

/** The history of a run is kept in memory. */
export const DURATION_MS_MAX = 3_600_000
/** A classic test group encodes each assigned partition in one byte. */
export const PARTITIONS_MAX = 256
export const NODE_ACTIONS = ['stop', 'kill', 'start', 'pause', 'resume'] as const

export function addClusterTestOptions(command: Command): Command {
  const ranged = rangedOptionOf(command)
  const time = [1, DURATION_MS_MAX, '1ms and 1h'] as const
  command.options.find(({ long }) => long === '--brokers')!.description =
    'test the deployed cluster at host[:port],… (default: start three temporary nodes)'
  command
    .option('--kubernetes <release>', 'test this Helm release, or a subchart: RELEASE/ALIAS')
    .option('-n, --namespace <name>', 'namespace of the release (default: the current namespace)')
    .option('--context <name>', 'kubeconfig context of the release (default: the current context)')
    .option('--compose <file>', 'test the running containers of this Compose file, with Docker or Podman')
    .option(
      '--stop-command <command>',
      'shell command that stops a node; {node} is its ID and {host} its advertised host',
    )
    .option('--kill-command <command>', 'shell command that kills a node')
    .option('--start-command <command>', 'shell command that starts a node again')
    .option('--pause-command <command>', 'shell command that makes a node unresponsive')
    .option('--resume-command <command>', 'shell command that undoes --pause-command')
    .option('--watch', 'inject nothing, and judge the cluster while you inject faults, until Ctrl-C')
    .option(
      '--faults <names>',
      'any of kill,pause,restart,rolling-restart,kill-all (default: the first three, as far as commands are given)',
    )
    .addOption(
      ranged(
        '--duration <duration>',
        'how long to inject faults (default: 50s, or 1h with --watch)',
        parseDuration,
        time,
      ),
    )
    .addOption(
      ranged(
        '--max-pause <duration>',
        'longest allowed pause of writes (default: three broker session timeouts, at least 30s; none with --watch)',
        parseDuration,
        time,
      ),
    )
    .addOption(
      ranged(
        '--recovery-timeout <duration>',
        "how long to wait for recovery after a fault (default: from the cluster's timeouts)",
        parseDuration,
        time,
      ),
    )
  addWorkloadOptions(command)
    .addOption(
      ranged('--seed <number>', 'repeat the order and durations of the faults of an earlier run', whole, [0, 2 ** 31]),
    )
    .option('--report <directory>', 'directory for report.html and history.jsonl', 'kavka-chaos-report')
    .option('--dry-run', 'print the plan and inject no fault')
    .option('-y, --yes', 'do not ask for confirmation')
  return command
}

function addWorkloadOptions(command: Command): Command {
  const ranged = rangedOptionOf(command)
  return command
    .addOption(
      ranged('--partitions <count>', 'partitions of the test topic (default: one per node, at least 3)', whole, [
        1,
        PARTITIONS_MAX,
      ]),
    )
    .addOption(
      ranged(
        '--replication-factor <count>',
        'replicas of the test topics (default: 3, or the number of nodes if lower)',
        whole,
        [1, 100],
      ),
    )
    .option(
      '--topic-config <key=value>',
      'setting of the test topic; may be repeated (default: min.insync.replicas=2)',
      appended,
    )
    .addOption(
      ranged(
        '--every-ms <ms>',
        'average time between the writes of each producer (default: 100, or 250 with --watch)',
        whole,
        [1, 2000],
      ),
    )
}

function whole(text: string, flag: string): number {
  return wholeNumber(flag)(text)
}

/** Commander reports the error, so that the exit code is that of any other invalid option. */
function rangedOptionOf(command: Command) {
  return (
    flags: string,
    description: string,
    parse: (text: string, flag: string) => number,
    range: readonly [number, number, string?],
  ): Option => {
    const [flag, [min, max, words = `${min} and ${max}`]] = [flags.split(' ')[0]!, range]
    return new Option(flags, description).argParser((text) => {
      try {
        const value = parse(text, flag)
        if (value >= min && value <= max) return value
      } catch (error) {
        command.error((error as Error).message)
      }
      return command.error(`kavka: ${flag} must be between ${words}, not '${text}'`)
    })
  }
}

/** `KAVKA_BROKERS` and the current profile alone never select a cluster for faults. */
export function isDeployed(options: ClusterTestOptions): boolean {
  return isDiscovered(options) || (options.brokers ?? options.profile ?? options.commandConfig) !== undefined
}

function isDiscovered({ kubernetes, compose }: ClusterTestOptions): boolean {
  return (kubernetes ?? compose) !== undefined
}

/** An empty value, as from an unset shell variable, must not select a default cluster. */
function checkTarget(options: ClusterTestOptions, commandFlags: readonly string[]): void {
  for (const name of ['brokers', 'kubernetes', 'namespace', 'context', 'compose'] as const)
    if (options[name]?.trim() === '') throw new UsageError(`kavka: --${name} is empty`)
  for (const name of ['namespace', 'context'] as const)
    if (options[name] && !options.kubernetes) throw new UsageError(`kavka: --${name} requires --kubernetes`)
  const [first, second] = [
    options.kubernetes && '--kubernetes',
    options.compose && '--compose',
    commandFlags[0],
  ].filter(Boolean)
  if (second !== undefined) throw new UsageError(`kavka: ${first} cannot be combined with ${second}`)
}

export function chosenNemeses(options: ClusterTestOptions): readonly Nemesis[] | 'watch' {
  const given = NODE_ACTIONS.filter((action) => options[`${action}Command`]).map((action) => `--${action}-command`)
  checkTarget(options, given)
  if (!isDeployed(options) && (given.length > 0 || options.watch === true || options.property !== undefined))
    throw new UsageError(`kavka: ${given[0] ?? (options.watch ? '--watch' : '--property')} requires --brokers`)
  if (options.watch === true) {
    if (given.length === 0 && options.faults === undefined) return 'watch'
    throw new UsageError(`kavka: --watch injects no faults, so remove ${given[0] ?? '--faults'}`)
  }
  const names = options.faults?.split(',').map((name) => name.trim()) ?? defaultFaults(options)
  if (names.length === 0)
    throw new UsageError(
      'kavka: a deployed cluster requires --stop-command and --start-command, or --watch if you inject the faults yourself. For containers, use --kubernetes or --compose',
    )
  const all = Object.values(processNemeses)
  return [...new Set(names)].map((name) => {
    const nemesis = all.find((one) => one.name === name)
    if (nemesis === undefined)
      throw new UsageError(`kavka: unknown fault '${name}'; valid faults are ${all.map((one) => one.name).join(', ')}`)
    if (isDeployed(options)) checkCommands(nemesis, options)
    else if (IS_WINDOWS && !name.startsWith('kill'))
      throw new UsageError(`kavka: the fault ${name} requires signals that Windows lacks`)
    return nemesis
  })
}

function defaultFaults(options: ClusterTestOptions): string[] {
  if (isDiscovered(options)) return ['kill', 'pause', 'restart']
  if (!isDeployed(options)) return IS_WINDOWS ? ['kill'] : ['kill', 'pause', 'restart']
  const commands = { kill: options.killCommand, pause: options.pauseCommand, restart: options.stopCommand }
  return Object.entries(commands).flatMap(([name, command]) => (command ? [name] : []))
}

function checkCommands({ name, target }: Nemesis, options: ClusterTestOptions): void {
  if (target === 'all-nodes')
    throw new UsageError(`kavka: ${name} is not allowed on a deployed cluster, where only one node is down at a time`)
  if (isDiscovered(options)) return
  const down = name === 'kill' && !options.stopCommand ? 'kill' : 'stop'
  const needed = name === 'pause' ? (['pause', 'resume'] as const) : ([down, 'start'] as const)
  const missing = needed.find((action) => !options[`${action}Command`])
  if (missing !== undefined) throw new UsageError(`kavka: the fault ${name} requires --${missing}-command`)
  // A command without a placeholder would stop the wrong node, or all of them.
  for (const action of ['stop', 'kill', 'pause'] as const)
    if (!/\{(node|host)\}/.test(options[`${action}Command`] || '{node}'))
      throw new UsageError(`kavka: --${action}-command must contain {node} or {host}`)
}
