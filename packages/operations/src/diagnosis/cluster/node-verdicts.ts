/** Verdicts on brokers, controllers and log directories. */
import type { ClusterEvidence } from '@kavka/protocol'
import { counted, numbered, subject } from '../wording.ts'
import { explainLostQuorum } from './lost-quorum.ts'
import { explain, isDown, startFix } from './replica-causes.ts'
import type { Brokers } from './replica-causes.ts'
import { ascending, verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

/**
 * Without a controller, the observer's metadata may be stale, so this verdict replaces all others. An observer cannot
 * tell its own isolation from a failure of all other nodes.
 */
export function lostController({ observer, controller, brokers, lostQuorum }: ClusterEvidence): Verdict | null {
  const peers = brokers.filter(({ id, isFenced }) => id !== observer && !isFenced)
  const silent = peers.filter(({ responds }) => responds === false).map(({ id }) => id)
  const isAlone = peers.length > 0 && silent.length === peers.length
  if (controller.kind !== 'none' && !(controller.kind === 'unknown' && isAlone && peers.length > 1)) return null
  const base = { kind: 'no-controller', severity: 'critical', count: 1 } as const
  const evidence =
    silent.length === 0 ? [] : [`${subject('Broker', silent, 'does', 'do')} not respond to broker ${observer}.`]
  const follows = brokers.find(({ id }) => id === observer)?.self?.controllerId
  const witness = peers.find(
    ({ self }) => self !== null && self.controllerId !== null && self.controllerId !== observer,
  )
  if (observer !== null && follows === null && witness !== undefined)
    return verdict({
      ...base,
      reason: 'observer-cut-off',
      cause: `Broker ${observer} reaches no active controller, although broker ${witness.id} does. Its view of the cluster may be stale.`,
      fix: `Check the log of broker ${observer} and its connection to the controllers. Ask broker ${witness.id} for the health of the cluster.`,
      evidence: [...evidence, `Broker ${witness.id} follows controller ${witness.self!.controllerId}.`],
      nodes: [observer],
    })
  if (observer !== null && lostQuorum != null)
    return verdict({ ...base, ...explainLostQuorum(observer, lostQuorum), reason: 'unknown', evidence })
  const [who, it] =
    observer === null ? ['the broker that was asked', 'that broker'] : [`broker ${observer}`, `broker ${observer}`]
  return verdict({
    ...base,
    reason: 'unknown',
    cause: `There is no active controller that ${who} can reach${isAlone ? ', and no other broker responds to it' : ''}. The cause is not known: a majority of the controllers is down, or ${it} is cut off from them.`,
    fix: 'Ask another broker for the health of the cluster. Start the controllers that are stopped, or restore the network.',
    evidence,
  })
}

/** Fenced brokers, and unregistered brokers that have replicas. */
export function brokersDown({ brokers: all, hosted }: ClusterEvidence, brokers: Brokers): number[] {
  return ascending([...all.map(({ id }) => id), ...hosted.map(({ broker }) => broker)]).filter((id) =>
    isDown(brokers, id),
  )
}

export function nodeVerdicts(evidence: ClusterEvidence, brokers: Brokers): Verdict[] {
  return [
    ...unreachableBrokers(evidence),
    ...fencedBrokers(evidence, brokers),
    ...offlineDirectories(evidence, brokers),
    ...fullDirectories(evidence, brokers),
    ...absentVoters(evidence, brokers),
  ]
}

function unreachableBrokers({ observer, brokers, hosted }: ClusterEvidence): Verdict[] {
  const peers = brokers.filter(({ id, isFenced, isStopping }) => id !== observer && !isFenced && !isStopping)
  // A broker with a hung disk refuses clients, and has its own verdict.
  const silent = peers
    .filter((one) => one.responds === false && one.degradation?.cause !== 'disk-hung')
    .map(({ id }) => id)
  if (silent.length === 0) return []
  const inSync = hosted.filter(({ broker, inSync: count }) => silent.includes(broker) && count > 0)
  const base = {
    kind: 'brokers-unreachable',
    reason: 'unknown',
    severity: inSync.length === 0 ? 'warning' : 'critical',
    count: silent.length,
    evidence: [
      `The controller has not fenced ${numbered('broker', silent)}.`,
      ...inSync.map(({ broker, inSync: count }) => `Broker ${broker} is in the ISR of ${counted(count, 'partition')}.`),
    ],
  } satisfies Partial<Verdict>
  if (silent.length > 1 && silent.length === peers.length)
    return [
      verdict({
        ...base,
        cause: `Broker ${observer} reaches no other broker. The cause is not known: broker ${observer} is cut off, or all others are stalled.`,
        fix: `Ask another broker for the health of the cluster, and check the network of broker ${observer}.`,
      }),
    ]
  return [
    verdict({
      ...base,
      cause: `${subject('Broker', silent)} not responding to broker ${observer}${inSync.length === 0 ? '' : ', which can block writes'}. The cause is not known: a stalled or stopped process, or the network between them.`,
      fix: 'A broker that has stopped is fenced within broker.session.timeout.ms. If that does not happen, check the inter-broker listener and the network.',
      nodes: silent,
    }),
  ]
}

/** A stopped broker without replicas or a vote, for example after a scale-down, does not affect health. */
function fencedBrokers(evidence: ClusterEvidence, brokers: Brokers): Verdict[] {
  const { controller, hosted, irregular } = evidence
  const voters = controller.kind === 'active' ? controller.voters : []
  const needed = brokersDown(evidence, brokers).filter(
    (id) => voters.includes(id) || hosted.some(({ broker }) => broker === id),
  )
  const running = needed.filter((id) => brokers.get(id)?.responds === true)
  const planned = needed.filter((id) => !running.includes(id) && brokers.get(id)?.mode === 'maintenance')
  const others = needed.filter((id) => !running.includes(id) && !planned.includes(id))
  const of = (nodes: number[], reason: Verdict['reason'], state: string, fix: string): Verdict[] => {
    if (nodes.length === 0) return []
    const { length } = irregular.filter(
      ({ replicas, adding, leader }) =>
        leader !== null && nodes.some((id) => replicas.includes(id) && !adding.includes(id)),
    )
    const effect = length === 0 ? '' : `, which leaves ${counted(length, 'partition')} under-replicated`
    const cause = `${subject('Broker', nodes)} ${state}${effect}.`
    const facts = nodes.map((id) => `Broker ${id} is ${brokers.has(id) ? 'fenced' : 'not registered'}.`)
    return [verdict({ kind: 'brokers-down', severity: 'warning', reason, cause, fix, evidence: facts, nodes })]
  }
  return [
    ...of(others, 'broker-down', 'down or unreachable', startFix('broker', others)),
    ...of(
      running,
      'unknown',
      'running but fenced',
      'A broker is fenced while it starts or stops. If this lasts, check its log and its connection to the controllers.',
    ),
    ...of(
      planned,
      'maintenance',
      'down and in maintenance',
      `Start ${numbered('broker', planned)} when the work is done, then run \`kavka broker maintenance ${planned.length === 1 ? planned[0] : 'ID'} off\`.`,
    ),
  ]
}

function offlineDirectories({ brokers: all, irregular }: ClusterEvidence, brokers: Brokers): Verdict[] {
  const failed = all.filter(({ self }) => self?.offlineDirectories.length)
  if (failed.length === 0) return []
  const nodes = failed.map(({ id }) => id)
  const count = failed.reduce((sum, { self }) => sum + self!.offlineDirectories.length, 0)
  const { fix, evidence } = explain('log-directory', nodes, brokers)
  const hasReplicas = irregular.some(({ withoutDirectory, lost }) =>
    nodes.some((id) => withoutDirectory.includes(id) || lost.includes(id)),
  )
  return [
    verdict({
      kind: 'log-directories-offline',
      reason: 'log-directory',
      severity: hasReplicas ? 'warning' : 'info',
      cause: `${count === 1 ? '1 log directory' : `${count} log directories`} of ${numbered('broker', nodes)} ${count === 1 ? 'is' : 'are'} offline.`,
      fix: hasReplicas ? fix : 'Repair the disk or remove it from log.dirs, then restart the broker.',
      evidence,
      count,
      nodes,
    }),
  ]
}

function fullDirectories({ brokers: all }: ClusterEvidence, brokers: Brokers): Verdict[] {
  const nodes = all.filter(({ self }) => self?.fullDirectories.length).map(({ id }) => id)
  if (nodes.length === 0) return []
  const { fix, evidence } = explain('disk-full', nodes, brokers)
  const exhausted = all.filter(({ self }) => self?.isExhausted).map(({ id }) => id)
  const cause = [
    `A log directory of ${numbered('broker', nodes)} is full and accepts no records.`,
    'Writes fail on partitions that have fewer than min.insync.replicas replicas with space.',
    ...(exhausted.length === 0
      ? []
      : [`On ${numbered('broker', exhausted)}, this also applies to consumer groups and transactions.`]),
  ].join(' ')
  const isEverywhere = all.every(({ id, self }) => self === null || nodes.includes(id))
  const severity = isEverywhere ? 'critical' : 'warning'
  return [verdict({ kind: 'log-directories-full', reason: 'disk-full', severity, cause, fix, evidence, nodes })]
}

function absentVoters({ controller }: ClusterEvidence, brokers: Brokers): Verdict[] {
  if (controller.kind !== 'active') return []
  const { votersDown, votersReplaced, id: leader } = controller
  const absent = votersDown.filter(
    (id) => !votersReplaced.includes(id) && brokers.get(id)?.degradation?.cause !== 'disk-hung',
  )
  const running = absent.filter((id) => brokers.get(id)?.responds === true)
  const stopped = absent.filter((id) => !running.includes(id))
  const of = (nodes: number[], parts: Pick<Verdict, 'reason' | 'cause' | 'fix'>): Verdict[] => {
    const evidence = [`Active controller ${leader} has had no recent fetch from ${numbered('voter', nodes)}.`]
    return nodes.length === 0
      ? []
      : [verdict({ kind: 'controllers-down', severity: 'warning', evidence, nodes, ...parts })]
  }
  return [
    ...votersReplaced.map((id) =>
      verdict({
        kind: 'controllers-replaced',
        reason: 'new-metadata-directory',
        severity: 'warning',
        cause: `Controller ${id} runs with a new metadata directory, so it does not vote.`,
        fix: `Run \`kavka quorum add ${id}\` to replace its former voter.`,
        command: `kavka quorum add ${id}`,
        evidence: [`Node ${id} fetches the metadata log as an observer, and voter ${id} does not fetch.`],
        nodes: [id],
      }),
    ),
    ...of(stopped, {
      reason: 'unknown',
      cause: `${subject('Controller', stopped)} down or unreachable.`,
      fix: startFix('controller', stopped),
    }),
    ...of(running, {
      reason: 'unknown',
      cause: `${subject('Node', running)} running, but not taking part in the controller quorum. The cause is not known.`,
      fix: "Check the node's log, its process.roles and its connection to the other controllers.",
    }),
  ]
}
