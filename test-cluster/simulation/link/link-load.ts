/** The choices of a seed with the link profile: the two clusters, their topics, and the plan. */
import type { Random } from '@kavka/kernel'
import type { PlannedFault } from '../faults/fault-plan.ts'
import { pickFrom } from '../operator/operator-load.ts'
import type { FaultKind, SwarmOptions } from '../swarm.ts'
import { INTENSE } from '../tempo.ts'
import { chooseTierLoad } from '../tiering/tier-load.ts'

/** The seeds from this one on have the link profile. */
export const FIRST_LINK_SEED = 10_000_000_000

export const PLAIN_TOPIC = 'orders'
export const COMPACTED_TOPIC = 'profiles'
export const EXPIRING_TOPIC = 'clicks'
/** It has two replicas and `min.insync.replicas=1`, so that an unclean election loses records. */
export const FRAGILE_TOPIC = 'jobs'
export const LINKED_TOPICS: readonly string[] = [PLAIN_TOPIC, COMPACTED_TOPIC, EXPIRING_TOPIC, FRAGILE_TOPIC]

export const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

const disturbances = [
  ...(['link-cut', 'link-clog', 'link-reset', 'link-pause'] as const),
  ...(['source-trim', 'source-grow', 'source-recreate', 'source-unclean'] as const),
  ...(['standby-move', 'standby-unclean'] as const),
] as const

/** `settle` heals both clusters and compares them. */
export type LinkStep =
  | (typeof disturbances)[number]
  | 'source-isolate'
  | 'resolve'
  | 'promote'
  | 'failover'
  | 'reverse'
  | 'settle'

type Size = Pick<SwarmOptions, 'nodeCount' | 'voterCount' | 'replicationFactor' | 'minIsr'>

export interface LinkLoad {
  /** The options in which the standby differs from the original cluster. */
  readonly standby: Size & Pick<SwarmOptions, 'tiering'>
  /** The topics that exist at first. */
  readonly topics: readonly string[]
  readonly steps: readonly LinkStep[]
  /** Each of them ends a period of faults. */
  readonly milestones: readonly LinkStep[]
  /** Null uses the default, so that no tombstone expires. */
  readonly deleteRetentionMs: number | null
  readonly throttle: number
  /** Both clusters have an authorizer, and their ACLs and quotas change. */
  readonly hasAcls: boolean
  readonly hasShareGroup: boolean
  /** The broker settings that differ from the defaults. */
  readonly properties: Readonly<Record<string, string>>
}

/** Fewer topics get more records each, and the steps that matter for them become more likely. */
const FOCUSES = {
  none: { topics: LINKED_TOPICS, steps: [] },
  retention: { topics: [PLAIN_TOPIC, EXPIRING_TOPIC], steps: ['source-trim'] },
  compaction: { topics: [COMPACTED_TOPIC], steps: ['link-pause', 'link-cut', 'standby-move'] },
  elections: { topics: [FRAGILE_TOPIC], steps: ['source-unclean', 'source-unclean', 'source-unclean'] },
} as const

export function withLink(chosen: SwarmOptions, random: Random): SwarmOptions {
  const pick = <T>(...values: readonly T[]): T => pickFrom(random, values)
  const focus = pick<keyof typeof FOCUSES>('none', 'retention', 'compaction', 'elections')
  const size = (nodeCount: number = pick(1, 2, 3, 3, 3)): Size => {
    // A topic can move only if a node has no replica of it.
    const replicationFactor = Math.min(nodeCount, focus === 'compaction' ? pick(2, 2, 2, 3) : pick(2, 3))
    const minIsr = Math.min(replicationFactor, pick(1, 2))
    return { nodeCount, voterCount: nodeCount < 3 ? 1 : pick(1, 3), replicationFactor, minIsr }
  }
  const hasAcls = random.below(2) === 0
  const cutover = (): LinkStep => pick('promote', 'failover')
  const milestones: LinkStep[] = [cutover(), 'reverse', cutover(), 'reverse']
  const tiers = { ...chooseTierLoad(random), changesSettings: false }
  const backup = { 'kavka.backup.enable': pick('true', 'false'), 'kavka.backup.interval.ms': '10000' }
  const tiering = pick(null, null, { ...tiers, properties: { ...tiers.properties, ...backup } })
  // A link relies on the clocks to know whether a tombstone can have expired.
  const hasTrueClocks = !chosen.faultKinds.some((kind) => kind.startsWith('clock'))
  const eager: LinkLoad['properties'] = {
    'log.cleaner.backoff.ms': '1000',
    // The cleaner stays below the recovery point.
    'log.flush.offset.checkpoint.interval.ms': '1000',
    'log.retention.check.interval.ms': '2000',
    'log.initial.task.delay.ms': '500',
  }
  return {
    ...chosen,
    ...(focus === 'elections' ? size(3) : size()),
    // These options need the workloads of the general profile.
    changesVoters: false,
    changesAddresses: false,
    compresses: false,
    memoryPoolBytes: null,
    link: {
      standby: { ...size(), tiering },
      topics: FOCUSES[focus].topics,
      steps: [
        'resolve',
        ...FOCUSES[focus].steps,
        ...disturbances.filter(() => random.below(2) === 0),
        ...(hasAcls ? (['source-isolate'] as const) : []),
      ],
      hasAcls,
      hasShareGroup: random.below(5) === 0,
      milestones: milestones.slice(0, pick(0, 1, 2, 3, 3, 4)),
      deleteRetentionMs: hasTrueClocks ? pick(null, 500, 3_000) : null,
      throttle: pick(0, 0, 0, 5_000),
      properties: focus === 'compaction' ? eager : pick({}, eager),
    },
    faultKinds: [...chosen.faultKinds.filter((kind) => kind !== 'group-coordinator-moves'), 'kill'],
    faultEveryMs: pick(700, 1_500),
    faultyMs: pick(6_000, 15_000),
    segmentBytes: focus === 'compaction' ? 1_000 : pick(1_000, 4_000),
    network: { ...chosen.network, delayMsMax: Math.min(chosen.network.delayMsMax, 20) },
    tempo: INTENSE,
    // The faults and the checks must know the defaults.
    durability: 'synced',
    sessionTimeoutMs: 9_000,
    cleansCoordinators: true,
    passing: null,
  }
}

/** The fifth die chooses the cluster. A `settle` step delays all later ones. */
export function planLink({ link, faultKinds, faultEveryMs, faultyMs }: SwarmOptions, random: Random) {
  const plan: PlannedFault<FaultKind | LinkStep>[] = []
  let atMs = 0
  const add = (kind: FaultKind | LinkStep, pauseMsMax = 2 * faultEveryMs): void => {
    atMs += pauseMsMax * random.unit()
    const durationMs = random.below(4) === 0 ? 2_000 + 8_000 * random.unit() : 50 + 1_500 * random.unit()
    plan.push({ atMs, kind, dice: Array.from({ length: 5 }, () => random.unit()), durationMs })
  }
  for (const milestone of [...link!.milestones, null]) {
    for (let count = 0; count < faultyMs / faultEveryMs; count++)
      add(pickFrom<FaultKind | LinkStep>(random, random.below(2) === 0 ? faultKinds : link!.steps))
    if (milestone === null) break
    if (random.below(3) === 0) add('settle')
    add(milestone)
    add(pickFrom(random, faultKinds), milestone === 'promote' ? 3_000 : 400)
  }
  return plan
}

export function settingsOfTopic(name: string, { deleteRetentionMs }: LinkLoad): Record<string, string> {
  if (name === EXPIRING_TOPIC) return { 'retention.ms': '6000' }
  if (name === FRAGILE_TOPIC) return { 'min.insync.replicas': '1' }
  if (name !== COMPACTED_TOPIC) return {}
  return {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0.05',
    ...(deleteRetentionMs !== null && { 'delete.retention.ms': String(deleteRetentionMs) }),
  }
}
