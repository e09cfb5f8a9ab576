import type { Command } from 'commander'
import { controllerIdOf } from '@kavka/client'
import type { ActiveController, KafkaClient } from '@kavka/client'
import { clusterEvidence, diagnoseCluster, numbered } from '@kavka/operations'
import type { Verdict, VerdictKind } from '@kavka/operations'
import type { BrokerEvidence, ClusterEvidence } from '@kavka/protocol'
import { section, table } from '../../output/table.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { parseTimeout } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { healthWarnings, NOTES } from './health-warnings.ts'
import { logProblems } from './log-problems.ts'
import type { LogProblem, LogProblems } from './log-problems.ts'
import { untilHealthy } from './until-healthy.ts'

interface HealthOptions extends ClientOptions {
  readonly wait?: true
  /** Milliseconds. */
  readonly timeout?: number
  readonly minBrokers?: number
}

interface Health {
  readonly healthy: boolean
  /** Why the cluster is not healthy; empty when it is. */
  readonly problems: readonly string[]
  /** Without an active controller, the lists of brokers and partitions are only the last known ones. */
  readonly stale: boolean
  readonly controller: ActiveController
  /** Voters of the controller quorum that are stopped, unreachable or have never started. */
  readonly controllersDown: readonly number[]
  readonly brokers: readonly number[]
  /**
   * Registered brokers that are not running. A stopped broker without replicas, for example after a scale-down, does
   * not make the cluster unhealthy.
   */
  readonly brokersDown: readonly number[]
  readonly leaderless: readonly string[]
  readonly underReplicated: readonly string[]
  /** Most severe first. Those of severity `info` do not make the cluster unhealthy. */
  readonly verdicts: readonly Verdict[]
}

/** Longer lists are truncated. */
const SHOWN_MAX = 10
const CONTROLLER_WORDS: Readonly<Partial<Record<ActiveController['kind'], string>>> = {
  none: 'none that responds',
  unknown: 'unknown: no response yet',
  unauthorized: 'unknown: not authorized',
}

/** The short form of a fault. It is followed by the IDs of the nodes if it ends in a colon. */
const PROBLEMS: Readonly<Partial<Record<VerdictKind, string>>> = {
  'no-controller': 'no active controller',
  'controllers-down': 'controllers down:',
  'controllers-replaced': 'controllers with a new disk:',
  'brokers-down': 'brokers down:',
  'brokers-degraded': 'degraded brokers:',
  'brokers-unreachable': 'unreachable brokers',
  'log-directories-offline': 'offline log directories on brokers:',
  'log-directories-full': 'full log directories on brokers:',
  'corrupt-logs': 'corrupt logs',
  'records-lost': 'lost records',
  'offline-partitions': 'offline partitions',
  'under-min-isr': 'partitions under min ISR',
  'under-replicated': 'under-replicated partitions',
  'duplicate-node-id': 'node IDs used by two processes:',
  'expiry-paused': 'retention paused on nodes:',
  'brokers-overloaded': 'overloaded brokers:',
  'tiering-failed': 'tiered storage fails',
  'bucket-unreadable': 'bucket unreadable for followers',
  'uploads-lagging': 'uploads lag',
  'restore-failed': 'restore fails',
  'backup-damaged': 'newest restore point is damaged',
  'backup-check-failed': 'backup check fails',
  'backup-failed': 'backup fails',
  'backup-stale': 'backup is stale',
  'link-stopped': 'cluster link has stopped partitions',
  'link-late-writes': 'late writes in the source of a cluster link',
}

export function addHealthCommand(cluster: Command): void {
  clientCommand(
    cluster,
    'health',
    'check that all controllers run and no partition is offline or under-replicated; the exit code is 1 otherwise',
  )
    .option('-w, --wait', 'wait until the cluster is reachable and healthy')
    .option(
      '--timeout <duration>',
      'with --wait: stop waiting after this time, such as 100s or 5m; a plain number means seconds (default: no limit)',
      parseTimeout,
    )
    .option('--min-brokers <count>', 'require at least this many running brokers', wholeNumber('--min-brokers', 1))
    .action(async (options: HealthOptions) => {
      const { wait = false, timeout = Infinity, minBrokers = 1 } = options
      if (!wait && timeout !== Infinity) throw new UsageError('kavka: --timeout requires --wait')
      if (wait)
        await untilHealthy(options, timeout, async (client) =>
          problemsOf(healthOf(await evidenceOf(client), minBrokers), minBrokers, idsText),
        )
      await runAndPrint(options, async (client) => {
        const evidence = await evidenceOf(client)
        const health = healthOf(evidence, minBrokers)
        if (!health.healthy) process.exitCode = 1
        const [logs, warnings] = await Promise.all([
          logProblems(
            client,
            health.brokers,
            evidence.brokers.filter(isUnresponsive).map(({ id }) => id),
          ),
          healthWarnings(client, health.verdicts, [...health.brokers, ...health.brokersDown]),
        ])
        return {
          json: { ...health, controller: controllerIdOf(health.controller), ...logs, warnings },
          text:
            textOf(health, minBrokers, logs) +
            warnings.map((warning, i) => `${i === 0 ? '\n' : ''}Warning: ${warning}\n`).join(''),
        }
      })
    })
}

async function evidenceOf(client: KafkaClient): Promise<ClusterEvidence> {
  const [evidence] = await Promise.all([clusterEvidence(client), client.refresh([])])
  return evidence
}

function isUnresponsive({ responds, degradation }: BrokerEvidence): boolean {
  return responds === false || (responds === null && degradation?.cause === 'disk-hung')
}

function healthOf(evidence: ClusterEvidence, minBrokers: number): Health {
  const { controller } = evidence
  const { verdicts, brokersDown, offline, underReplicated, isStale } = diagnoseCluster(evidence)
  const brokers = evidence.brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id)
  const problems = problemsOf({ verdicts, brokers }, minBrokers, (ids) => ids.join(','))
  return {
    healthy: problems.length === 0,
    problems,
    stale: isStale,
    controller,
    controllersDown: isStale
      ? (evidence.lostQuorum?.missing ?? [])
      : nodesOf(verdicts.filter(({ kind }) => kind === 'controllers-down')),
    brokers,
    brokersDown,
    leaderless: offline,
    underReplicated,
    verdicts,
  }
}

function problemsOf(
  { verdicts, brokers }: Pick<Health, 'verdicts' | 'brokers'>,
  minBrokers: number,
  formatIds: (ids: readonly number[]) => string,
): string[] {
  const problems = Object.entries(PROBLEMS).flatMap(([kind, text]) => {
    const faults = verdicts.filter((one) => one.kind === kind && one.severity !== 'info')
    return faults.length === 0 ? [] : [text.endsWith(':') ? `${text} ${formatIds(nodesOf(faults))}` : text]
  })
  if (brokers.length < minBrokers) problems.push(`${brokers.length} of ${minBrokers} brokers running`)
  return problems
}

function nodesOf(faults: readonly Verdict[]): number[] {
  return faults.flatMap(({ nodes }) => nodes).toSorted((a, b) => a - b)
}

/** A bare ID would read as a count. */
function idsText(ids: readonly number[]): string {
  return ids.length === 0 ? '' : numbered('ID', ids)
}

function textOf(
  { healthy, ...parts }: Health,
  minBrokers: number,
  { uncleanable, blockedDeadLetters, uncleanableUnknownOn: unknown }: LogProblems,
): string {
  const ifFresh = (text: string): string => (parts.stale ? 'unknown' : text)
  const summary = table(
    ['HEALTHY', !healthy ? 'no' : parts.controller.kind === 'unauthorized' ? 'yes, as far as your ACLs show' : 'yes'],
    [
      ...(healthy ? [] : [['problems', problemsOf(parts, minBrokers, idsText).join('; ')]]),
      ['controller', CONTROLLER_WORDS[parts.controller.kind] ?? controllerIdOf(parts.controller)],
      ['controllers down', idsText(parts.controllersDown) || ifFresh('')],
      ['brokers', parts.stale ? `unknown (last known: ${parts.brokers.join(',')})` : parts.brokers.join(',')],
      ['brokers down', ifFresh(idsText(parts.brokersDown))],
      ['offline partitions', ifFresh(listed(parts.leaderless))],
      ['under-replicated partitions', ifFresh(listed(parts.underReplicated))],
      [
        'uncleanable logs',
        `${uncleanable.length}${unknown.length === 0 ? '' : `; unknown for brokers: ${unknown.join(',')}`}`,
      ],
    ],
  )
  return (
    summary +
    parts.verdicts
      .filter(({ severity, kind }) => severity !== 'info' || NOTES.has(kind))
      .map(verdictText)
      .join('') +
    problemSection('UNCLEANABLE LOGS', uncleanable) +
    problemSection('BLOCKED DEAD-LETTER QUEUES', blockedDeadLetters)
  )
}

function verdictText({ severity, cause, evidence, fix }: Verdict): string {
  const lines = [
    `${{ critical: 'Critical', warning: 'Problem', info: 'Note' }[severity]}: ${cause}`,
    ...evidence.map((fact) => `  Evidence: ${fact}`),
    `  ${severity === 'info' ? '' : 'Fix: '}${fix}`,
  ]
  return `\n${lines.join('\n')}\n`
}

function problemSection(title: string, problems: readonly LogProblem[]): string {
  const rows = problems.slice(0, SHOWN_MAX).map(({ broker, partition, reason }) => [broker, partition, reason])
  return rows.length === 0 ? '' : `\n${section(title, table(['BROKER', 'PARTITION', 'REASON'], rows))}`
}

function listed(partitions: readonly string[]): string {
  if (partitions.length === 0) return '0'
  const more = partitions.length > SHOWN_MAX ? ', …' : ''
  return `${partitions.length}: ${partitions.slice(0, SHOWN_MAX).join(', ')}${more}`
}
