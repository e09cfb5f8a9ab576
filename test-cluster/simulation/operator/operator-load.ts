/** The choices of a seed with the operator profile: the cluster, its non-default settings and the steps. */
import type { Random } from '@kavka/kernel'
import type { PlannedFault } from '../faults/fault-plan.ts'
import type { SwarmOptions } from '../swarm.ts'
import { INTENSE } from '../tempo.ts'

/** Each seed takes its steps from one theme. A step that is listed several times is more likely. */
const themes = {
  trash: [
    ...(['delete', 'delete', 'delete-and-restore', 'delete-and-restore', 'delete-and-restore'] as const),
    ...(['restore', 'restore', 'recreate', 'purge', 'trim', 'trim', 'node-away', 'node-away', 'node-back'] as const),
    ...(['late-metadata', 'recreate-unheard', 'recreate-unheard', 'move-replica', 'crash-all'] as const),
  ],
  placement: [
    ...(['rebalance', 'decommission', 'drain', 'drain', 'move-between-disks', 'move-replica', 'move-replica'] as const),
    ...(['change-replication', 'node-away', 'node-back', 'delete-and-restore', 'purge', 'replace-disk'] as const),
    ...(['crash-all', 'purge-after-move'] as const),
  ],
  hardware: [
    ...(['rebuild-failed-disk', 'rebuild-failed-disk', 'rebuild-failed-disk', 'remove-lost-broker'] as const),
    ...(['remove-lost-broker', 'move-between-disks', 'move-replica', 'trim', 'crash-all'] as const),
  ],
  corruption: [
    ...(['flip-and-crash', 'flip-and-crash', 'flip-and-crash', 'flip', 'crash-all', 'replace-disk'] as const),
    ...([
      'flip-and-shrink',
      'delete',
      'restore',
      'trim',
      'node-away',
      'node-back',
      'lose-segment',
      'lose-segment',
    ] as const),
  ],
  elections: [
    ...(['node-away', 'node-back', 'trim', 'unclean-election', 'unclean-election', 'unclean-election'] as const),
    ...(['replace-disk', 'crash-all', 'delete-and-restore', 'power-failure-with-idle-topic'] as const),
  ],
  metadata: [
    ...(['quorum-recover', 'format-again', 'older-metadata', 'replace-host'] as const),
    ...(['delete', 'restore', 'recreate', 'node-away', 'node-back', 'crash-all'] as const),
  ],
  mounts: [
    ...(['unmount-under-node', 'mount-under-node', 'mount-under-node', 'start-without-disk'] as const),
    ...(['start-without-disk', 'delete-and-restore', 'trim', 'node-away', 'node-back', 'crash-all'] as const),
  ],
  growth: ['extend-voter-list', 'delete-and-restore', 'crash-all'],
  'full-disk': ['exhaust-disks', 'exhaust-disks', 'exhaust-disks', 'trim', 'crash-all'],
  'small-disk': ['fill-disk', 'fill-disk', 'delete-and-restore', 'purge', 'crash-all'],
} as const

type Theme = keyof typeof themes
export type OperatorStep = (typeof themes)[Theme][number]

export interface OperatorLoad {
  readonly theme: Theme
  readonly steps: readonly OperatorStep[]
  readonly stepCount: number
  /** The nodes that form the cluster at first. The other hosts are spare. */
  readonly nodeCount: number
  readonly voterCount: number
  /** `formatted`: node 1 is formatted with `--standalone`, and the other controllers join automatically. */
  readonly quorum: 'static' | 'formatted'
  readonly replicationFactor: number
  readonly dataDirectories: readonly string[]
  /** Null uses the default, which is the first data directory. */
  readonly metadataDirectory: string | null
  /** Null uses the default. The other values are below the allowed minimum, so that segments roll. */
  readonly segmentBytes: number | null
  /** The broker settings that differ from the defaults. */
  readonly properties: Readonly<Record<string, string>>
}

export const SMALL_DISK_BYTES = 3_000_000

/** Filling a larger disk would take most of the run time. The journal shrinks with it, or it would not fit. */
export const LIMITED_DISK = { capacityBytes: 16 * 2 ** 20, inodeCount: 1_000, journalFileBytes: 2 ** 19 }

const DISK_LIMITS: Partial<Record<Theme, Partial<SwarmOptions['disk']>>> = {
  'small-disk': { capacityBytes: SMALL_DISK_BYTES },
  'full-disk': LIMITED_DISK,
}

const THEMES: readonly Theme[] = [
  ...(['trash', 'trash', 'trash', 'trash', 'placement', 'placement', 'hardware', 'corruption'] as const),
  ...(['corruption', 'corruption', 'elections', 'elections', 'metadata', 'metadata', 'metadata'] as const),
  ...(['mounts', 'mounts', 'growth', 'small-disk', 'full-disk', 'full-disk'] as const),
]

const NODE_COUNTS: Readonly<Record<Theme, readonly number[]>> = {
  trash: [1, 2, 3, 3, 3],
  placement: [1, 3, 4, 4],
  hardware: [3, 4, 3, 4],
  corruption: [1, 3, 3],
  elections: [3],
  metadata: [1, 3, 3, 3],
  mounts: [1, 3, 3],
  growth: [1],
  'small-disk': [1, 1, 3],
  'full-disk': [1, 3, 3],
}

const REPLICATION_FACTORS: Partial<Record<Theme, readonly number[]>> = {
  placement: [1, 2, 2, 3],
  hardware: [1, 3, 1, 2],
  elections: [2, 2, 3],
  mounts: [1, 2, 3],
}

/** The other values of each setting. A seed keeps the default of a setting in three of four cases. */
const VARIED: Readonly<Record<string, readonly string[]>> = {
  'kavka.topic.trash.retention.ms': ['0', '15000', '15000'],
  'log.segment.delete.delay.ms': ['100', '2000'],
  'log.initial.task.delay.ms': ['100'],
  'log.flush.offset.checkpoint.interval.ms': ['2000'],
  'replica.high.watermark.checkpoint.interval.ms': ['500'],
  'replica.lag.time.max.ms': ['4000'],
  'broker.session.timeout.ms': ['6000', '18000'],
  'kavka.silent.host.detection': ['off'],
  'kavka.tail.cache.bytes': ['2000'],
  'leader.imbalance.check.interval.seconds': ['5'],
  'log.index.interval.bytes': ['200'],
}

const FREQUENT_RETENTION = { 'log.retention.check.interval.ms': '1000' }

export function pickFrom<T>(random: Random, values: readonly T[]): T {
  return values[random.below(values.length)]!
}

export function pickIfAny<T>(random: Random, values: readonly T[]): T | undefined {
  return values.length === 0 ? undefined : pickFrom(random, values)
}

/** Keeps the network and disk latencies of `chosen`. */
export function withOperator(chosen: SwarmOptions, random: Random): SwarmOptions {
  const operator = chooseOperator(random)
  const { theme, nodeCount, voterCount, replicationFactor } = operator
  return {
    ...chosen,
    operator,
    nodeCount: theme === 'growth' ? 3 : nodeCount,
    voterCount,
    replicationFactor,
    tempo: INTENSE,
    passing: null,
    network: { ...chosen.network, delayMsMax: Math.min(chosen.network.delayMsMax, 20), dropProbability: 0 },
    disk: { ...chosen.disk, ...DISK_LIMITS[theme] },
  }
}

function chooseOperator(random: Random): OperatorLoad {
  const pick = <T>(...values: readonly T[]): T => pickFrom(random, values)
  const theme = pick(...THEMES)
  const nodeCount = pick(...NODE_COUNTS[theme])
  const voterCount = nodeCount < 3 ? 1 : theme === 'metadata' ? 3 : pick(1, 3, 3)
  const replicationFactor = Math.min(nodeCount, pick(...(REPLICATION_FACTORS[theme] ?? [2, 3])))
  const varied = Object.entries(VARIED).flatMap(([key, values]) =>
    random.below(4) === 0 ? [[key, pick(...values)] as const] : [],
  )
  const keepsDisks = theme === 'trash' || theme === 'mounts' || theme === 'growth' || theme in DISK_LIMITS
  return {
    theme,
    steps: themes[theme],
    stepCount:
      theme === 'growth' || theme in DISK_LIMITS
        ? 3
        : theme === 'metadata' || theme === 'hardware'
          ? 6
          : 6 + random.below(8),
    nodeCount,
    voterCount,
    quorum: theme === 'metadata' && nodeCount > 1 ? pick('static', 'formatted', 'formatted') : 'static',
    replicationFactor,
    dataDirectories:
      theme === 'placement' || theme === 'hardware' || (random.below(4) === 0 && theme !== 'small-disk')
        ? ['/data', '/data2']
        : ['/data'],
    metadataDirectory: keepsDisks ? null : '/metadata',
    segmentBytes: theme in DISK_LIMITS ? null : pick(null, null, 2_000, 8_000),
    properties:
      theme === 'mounts' || theme === 'full-disk'
        ? // Min ISR decides whether a full follower may leave the ISR.
          {
            ...(theme === 'full-disk' &&
              replicationFactor > 1 &&
              random.below(2) === 0 && { 'min.insync.replicas': '2' }),
          }
        : {
            ...Object.fromEntries(varied),
            ...(replicationFactor > 1 && random.below(3) > 0 && replicationFactor + random.below(2) > 2
              ? { 'min.insync.replicas': '2' }
              : {}),
            ...(theme === 'metadata' && random.below(2) === 0 ? { 'kavka.topic.trash.retention.ms': '15000' } : {}),
            ...(random.below(2) === 0 ? FREQUENT_RETENTION : {}),
            // Every deleted topic is evicted at once.
            ...(theme === 'trash' && random.below(8) === 0 ? { 'kavka.topic.trash.min.free.disk.percent': '100' } : {}),
            // Otherwise the disk fills with deleted segments, as it does in Kafka.
            ...(theme === 'small-disk'
              ? { 'log.segment.delete.delay.ms': '100', 'log.initial.task.delay.ms': '100' }
              : {}),
          },
  }
}

/** The operator takes one step after the other, and waits for `durationMs` after each. `atMs` is the earliest time. */
export function planSteps({ steps, stepCount }: OperatorLoad, random: Random): PlannedFault<OperatorStep>[] {
  return Array.from({ length: stepCount }, (_, index) => ({
    atMs: index,
    kind: pickFrom(random, steps),
    dice: [random.unit()],
    durationMs: random.below(4) === 0 ? 2_000 + 5_000 * random.unit() : 1_500 * random.unit(),
  }))
}
