/**
 * Swarm testing: each seed chooses a small cluster with unusual options and a few fault types, instead of enabling
 * everything.
 */
import type { Random } from '@kavka/kernel'
import type { ApplicationLoad } from './applications/application-load.ts'
import type { BackupLoad } from './backup/backup-load.ts'
import { chooseConsumerGroup, chooseStreamsGroup, isOfStreams } from './consumer-groups/consumer-group-load.ts'
import type { ConsumerGroupLoad } from './consumer-groups/consumer-group-load.ts'
import type { LinkLoad, LinkStep } from './link/link-load.ts'
import type { OperatorLoad, OperatorStep } from './operator/operator-load.ts'
import { chooseShareGroup } from './share-groups/share-group-load.ts'
import type { ShareGroupLoad } from './share-groups/share-group-load.ts'
import type { StreamsLoad } from './streams/streams-load.ts'
import { chooseTempo, INTENSE } from './tempo.ts'
import type { Tempo } from './tempo.ts'
import type { TierLoad } from './tiering/tier-load.ts'
import { chooseTransactions } from './transactions/transactional-load.ts'
import type { TransactionalLoad } from './transactions/transactional-load.ts'

export interface SwarmOptions {
  readonly nodeCount: number
  readonly voterCount: number
  /** If set, every node is a controller, and voters are added and removed during the faults. */
  readonly changesVoters: boolean
  /** If set, the brokers probe each other, and a restart may change a node's IP address. */
  readonly changesAddresses: boolean
  /** If set, loading a metadata snapshot takes many time slices, as in a large cluster. */
  readonly loadsSlowly: boolean
  /** If set, producers compress their batches, and most of these batches wait for a simulated thread. */
  readonly compresses: boolean
  readonly replicationFactor: number
  readonly minIsr: number
  readonly segmentBytes: number
  /** Indexes almost every batch, so that even a short truncation removes several entries. */
  readonly denseIndexes: boolean
  readonly snapshotAfterBytes: number
  readonly logRetainedBytes: number
  /** `synced` syncs before acknowledging. `page-cache` does not, so it excludes power failures. */
  readonly durability: 'synced' | 'page-cache'
  readonly replicaLagMsMax: number
  readonly sessionTimeoutMs: number
  readonly network: {
    readonly delayMsMin: number
    readonly delayMsMax: number
    readonly dropProbability: number
    readonly duplicateProbability: number
    readonly reorderProbability: number
    readonly keepAliveMs: number
  }
  readonly disk: {
    readonly syncMs: number
    readonly syncMsMax: number
    readonly storeWriteMs: number
    readonly tailCacheBytes: number
    /** Small, so that the journal reuses its files and can fill up within a run. */
    readonly journalFileBytes: number
    readonly capacityBytes: number
    /** Only with this limit does the metadata store take space on the disk. */
    readonly inodeCount?: number
    readonly hasDirectReads: boolean
    readonly isWindowsDrive: boolean
  }
  readonly congestionProbability: number
  /** The size of each node's memory pools for requests and responses. Null uses the defaults. */
  readonly memoryPoolBytes: number | null
  readonly producerCount: number
  readonly consumerCount: number
  readonly memberCount: number
  /** The number of admin clients that continuously create, alter and delete topics, in addition to planned faults. */
  readonly adminCount: number
  /** The offset retention for groups without members. Null uses the default of several days. */
  readonly offsetsRetentionMs: number | null
  /** If true, each node compacts the coordinator logs. Otherwise nothing is compacted. */
  readonly cleansCoordinators: boolean
  /** If true, one static member has a second process with the same instance ID. */
  readonly staticDoubles: boolean
  /** `kavka.silent.host.detection` */
  readonly detectsSilentHosts: boolean
  /** `kavka.topic.trash.retention.ms`. Null uses the default. */
  readonly trashRetentionMs: number | null
  readonly faultKinds: readonly FaultKind[]
  readonly faultEveryMs: number
  /** The number of `read-error` faults that are added to the plan. */
  readonly extraReadErrors?: number
  readonly faultyMs: number
  readonly tempo: Tempo
  /** The workload of short-lived topics. If null, only admin clients and faults create and delete topics. */
  readonly passing: PassingLoad | null
  /** Null if the run has no transactions. */
  readonly transactions: TransactionalLoad | null
  /** Null if the run has no consumer protocol or Kafka Streams group. */
  readonly consumerGroup: ConsumerGroupLoad | null
  /** Null if the run has no share group. */
  readonly shareGroup: ShareGroupLoad | null
  /** Null if the run does not have the producer and the consumer of `@kavka/client`. */
  readonly applications: ApplicationLoad | null
  /** Null if the run has no instances of `kavka/streams`. */
  readonly streams: StreamsLoad | null
  /** If set, the run has the operator profile, which replaces the other workloads, faults and node settings. */
  readonly operator: OperatorLoad | null
  /** If set, the run has the link profile, with a second cluster and its own workloads and node settings. */
  readonly link: LinkLoad | null
  /** Null if the nodes have no bucket. */
  readonly tiering: TierLoad | null
  /** Null if the cluster has no continuous backup. Its broker settings are in `tiering`. */
  readonly backup: BackupLoad | null
}

/** A workload that deletes and re-creates topics while clients produce to them and consume from them. */
export interface PassingLoad {
  readonly clientCount: number
  /** The maximum file read latency, which lets a deletion happen during a read. */
  readonly readMsMax: number
  /** The delay before deleted records, files and directories are removed from disk. */
  readonly fileDeleteDelayMs: number
  readonly checkpointEveryMs: number
}

export const faultKinds = [
  'kill',
  'power-loss',
  'power-loss-of-all',
  'kill-all',
  'crash-in-operation',
  'pause',
  'clean-restart',
  'clock',
  'wipe',
  'write-error',
  'sync-error',
  'disk-full',
  'store-failure',
  'cut-one-way',
  'split',
  'isolate',
  'isolate-leader',
  'clog',
  'reset',
  'bit-flip',
  'corrupt-journal',
  'copied-partitions',
  'create-topic',
  'delete-topic',
  'recreate-topic',
  'add-partitions',
  'alter-config',
  'elect-leaders',
  'delete-records',
  'roll-kills',
] as const

/** Chosen with a probability of their own. */
const diskFaults = [
  'lost-writes',
  'stale-sector',
  'misdirected-write',
  'read-error',
  'store-damage',
  'slow-disk',
  'clock-rate',
  'rot',
  'file-damage',
] as const

/** Each of these faults is chosen independently. */
const handOverFaults = ['successor-lacks-tail', 'leader-hears-late'] as const

export type FaultKind =
  | (typeof faultKinds)[number]
  | (typeof diskFaults)[number]
  | (typeof handOverFaults)[number]
  | 'overtaken-proposal'
  | 'replaced-in-silence'
  | 'reassign'
  | 'cancel-reassignment'
  | 'steal-from-originals'
  | 'elect-who-is-behind'
  | 'lost-by-successor'
  | 'rot-before-election'
  | 'recreate-while-down'
  | 'forget-while-down'
  | 'planned-handover'
  | 'commit-untold'
  | 'silent-host'
  | 'sick-node'
  | 'overload'
  | 'group-coordinator-moves'
  | TransactionalFault

/** The maximum duration of fault injection in a high-intensity run with a dedicated workload. */
const FAULTY_MS_MAX = 10_000

/** Only for seeds with transactions. */
const transactionalFaults = ['coordinator-dies', 'markers-lost'] as const
type TransactionalFault = (typeof transactionalFaults)[number]

/** A feature that a seed can choose: a fault type or a dedicated workload. */
export type Trouble =
  | FaultKind
  | OperatorStep
  | LinkStep
  | 'link'
  | 'operator'
  | 'tiering'
  | 'backup'
  | 'passing-topics'
  | 'transactions'
  | 'consumer-group'
  | 'streams-group'
  | 'share-group'
  | 'applications'
  | 'streams'
  | 'voter-changes'
  | 'compression'
  | 'small-memory-pools'

export function hasChosen(
  {
    faultKinds: chosen,
    extraReadErrors,
    passing,
    transactions,
    consumerGroup,
    shareGroup,
    applications,
    streams,
    changesVoters,
    compresses,
    memoryPoolBytes,
    operator,
    link,
    tiering,
    backup,
  }: SwarmOptions,
  trouble: Trouble,
): boolean {
  if (link !== null) return ['link', ...link.steps, ...link.milestones, ...chosen].includes(trouble)
  if (trouble === 'tiering') return tiering !== null && backup?.hasTiers !== false
  if (trouble === 'backup') return backup !== null
  if (operator !== null) return trouble === 'operator' || operator.steps.some((step) => step === trouble)
  if (trouble === 'read-error' && extraReadErrors !== undefined) return true
  if (trouble === 'compression') return compresses
  if (trouble === 'voter-changes') return changesVoters
  if (trouble === 'small-memory-pools') return memoryPoolBytes !== null
  if (trouble === 'transactions') return transactions !== null
  if (trouble === 'consumer-group') return consumerGroup !== null && !isOfStreams(consumerGroup)
  if (trouble === 'streams-group') return consumerGroup !== null && isOfStreams(consumerGroup)
  if (trouble === 'share-group') return shareGroup !== null
  if (trouble === 'applications') return applications !== null
  if (trouble === 'streams') return streams !== null
  return trouble === 'passing-topics' ? passing !== null : chosen.some((kind) => kind === trouble)
}

/** Faults that can lose data that is only in the page cache. */
const POWER_FAULTS: readonly FaultKind[] = [
  'power-loss',
  'power-loss-of-all',
  'crash-in-operation',
  'write-error',
  'sync-error',
  'disk-full',
  'lost-writes',
  'read-error',
]

/** Picks one of the values, deterministically for a seed. */
type Pick = <T>(...values: readonly T[]) => T

export function chooseSwarm(random: Random): SwarmOptions {
  const oneIn = (count: number): boolean => random.below(count) === 0
  const detectsSilentHosts = oneIn(2)
  const pick: Pick = (...values) => values[random.below(values.length)]!
  const nodeCount = pick(1, 2, 3, 3, 3, 3, 4, 5)
  const voterCount = Math.min(nodeCount, pick(1, 3, 3, 3, 5)) as number
  const replicationFactor = Math.min(nodeCount, pick(1, 2, 3, 3, 3))
  const durability = pick('synced', 'synced', 'synced', 'page-cache' as const)
  const slow = pick(0.2, 1, 5)
  const tempo = chooseTempo(random)
  const hasSickNode = nodeCount > 2 && oneIn(2)
  // The time limit for a sick node presumes a sound network.
  const soundNetwork = hasSickNode && replicationFactor > 2 && { dropProbability: 0, delayMsMin: 0.1, delayMsMax: 2 }
  const chosen: Omit<SwarmOptions, 'cleansCoordinators' | 'transactions' | 'consumerGroup' | 'shareGroup'> = {
    nodeCount,
    voterCount: voterCount === 2 ? pick(1, 2) : voterCount === 4 ? 3 : voterCount,
    changesVoters: nodeCount > 1 && oneIn(5),
    changesAddresses: oneIn(2),
    loadsSlowly: !oneIn(4),
    compresses: oneIn(8),
    replicationFactor,
    minIsr: Math.min(replicationFactor, pick(1, 2, 2)),
    segmentBytes: pick(1_000, 4_000, 1_000_000),
    snapshotAfterBytes: pick(1_500, 6_000, 1_000_000),
    logRetainedBytes: pick(0, 1_000, 100_000),
    durability: durability === 'page-cache' ? 'page-cache' : 'synced',
    replicaLagMsMax: pick(1_500, 4_000, 10_000),
    sessionTimeoutMs: pick(2_000, 4_000, 9_000),
    network: { ...chooseNetwork(pick, slow), ...soundNetwork },
    disk: {
      syncMs: pick(0.3, 2, 8),
      syncMsMax: pick(0, 1, 30),
      storeWriteMs: pick(0.3, 2, 8),
      tailCacheBytes: pick(2_000, 1_000_000),
      journalFileBytes: pick(1_024, 8_192, 65_536),
      capacityBytes: 2 ** 40,
      hasDirectReads: oneIn(2),
      isWindowsDrive: false,
    },
    congestionProbability: pick(0, 0, 0.1),
    memoryPoolBytes: oneIn(3) ? pick(100, 1_000) : null,
    producerCount: 1 + random.below(3),
    consumerCount: 1,
    memberCount: random.below(4),
    adminCount: pick(0, 0, 1, 2),
    offsetsRetentionMs: oneIn(3) ? 5_000 : null,
    staticDoubles: oneIn(3),
    detectsSilentHosts,
    trashRetentionMs: pick(null, null, 3_000, 0),
    applications: null,
    streams: null,
    operator: null,
    link: null,
    tiering: null,
    backup: null,
    denseIndexes: oneIn(3),
    faultKinds: [
      ...chosenFaults(random, durability === 'page-cache'),
      ...(oneIn(4) ? ['overtaken-proposal' as const] : []),
      ...(oneIn(4) ? ['replaced-in-silence' as const] : []),
      ...(oneIn(3) ? ['reassign' as const, 'cancel-reassignment' as const, 'steal-from-originals' as const] : []),
      ...(oneIn(5) ? ['elect-who-is-behind' as const] : []),
      ...(oneIn(5) ? ['lost-by-successor' as const] : []),
      ...(oneIn(6) ? ['rot-before-election' as const] : []),
      ...(replicationFactor > 1 && oneIn(3) ? ['planned-handover' as const] : []),
      // Both faults need a third replica.
      ...handOverFaults.filter(() => oneIn(4) && replicationFactor > 2),
      ...(oneIn(5) ? ['recreate-while-down' as const] : []),
      ...(oneIn(5) ? ['forget-while-down' as const] : []),
      ...(oneIn(6) && replicationFactor > 2 ? ['commit-untold' as const] : []),
      ...(hasSickNode ? ['sick-node' as const] : []),
      ...(detectsSilentHosts && oneIn(2) ? ['silent-host' as const] : []),
    ],
    faultEveryMs: pick(300, 800, 2_000),
    faultyMs: tempo.faultyMs ?? pick(5_000, 10_000, 20_000),
    tempo,
    passing: choosePassing(random, tempo),
  }
  // To decide on a disk fault, the simulation compares batches with those of other replicas. Compaction would prevent
  // that comparison.
  const isCorrupt = chosen.faultKinds.some((kind) => damages.has(kind))
  const cleansCoordinators = !isCorrupt && oneIn(2)
  const transactions = chooseTransactions(random)
  const ofConsumers = transactions === null ? chooseConsumerGroup(random) : null
  const shareGroup = transactions === null && ofConsumers === null ? chooseShareGroup(random) : null
  const consumerGroup =
    transactions === null && ofConsumers === null && shareGroup === null ? chooseStreamsGroup(random) : ofConsumers
  // The cleaner processes only sealed segments.
  const segmentBytes = cleansCoordinators ? Math.min(chosen.segmentBytes, 4_000) : chosen.segmentBytes
  const all = { ...chosen, cleansCoordinators, transactions, consumerGroup, shareGroup, segmentBytes }
  if (transactions === null && consumerGroup === null && shareGroup === null) return all
  const paced = tempo.kind === 'calm' ? all : shortAndIntense(all)
  return transactions === null ? aboutGroup(paced) : aboutTransactions(paced)
}

function shortAndIntense(chosen: SwarmOptions): SwarmOptions {
  return {
    ...chosen,
    tempo: { ...INTENSE, retentionMs: chosen.tempo.retentionMs },
    faultyMs: Math.min(chosen.faultyMs, FAULTY_MS_MAX),
  }
}

/** Minimizes the other workloads. */
export function aboutOneThing(chosen: SwarmOptions): SwarmOptions {
  return {
    ...chosen,
    producerCount: 1,
    memberCount: 0,
    adminCount: 0,
    staticDoubles: false,
    passing: null,
    offsetsRetentionMs: null,
  }
}

function aboutTransactions(chosen: SwarmOptions): SwarmOptions {
  return {
    ...aboutOneThing(chosen),
    faultKinds: [...chosen.faultKinds, ...transactionalFaults, ...transactionalFaults],
  }
}

/** A group's write batch must fit into one segment. */
const GROUP_SEGMENT_BYTES_MIN = 16_000

function aboutGroup(chosen: SwarmOptions): SwarmOptions {
  const segmentBytes = Math.max(chosen.segmentBytes, GROUP_SEGMENT_BYTES_MIN)
  return {
    ...aboutOneThing(chosen),
    segmentBytes,
    faultKinds: [...chosen.faultKinds, 'group-coordinator-moves', 'group-coordinator-moves'],
  }
}

export const damages: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'wipe',
  'bit-flip',
  'corrupt-journal',
  'copied-partitions',
  'lost-writes',
  'stale-sector',
  'misdirected-write',
  'file-damage',
  'rot',
  'rot-before-election',
])

function choosePassing(random: Random, { kind }: Tempo): PassingLoad | null {
  if (random.below(4) > 0) return null
  // Each checkpoint scans all logs, so frequent checkpoints would dominate a low-intensity run.
  const checkpointsMs = kind === 'calm' ? [3_000] : [400, 1_200]
  const pick: Pick = (...values) => values[random.below(values.length)]!
  return {
    clientCount: pick(1, 1, 2),
    readMsMax: pick(0.5, 3, 15),
    fileDeleteDelayMs: pick(50, 1_000, 3_000),
    checkpointEveryMs: pick(...checkpointsMs),
  }
}

function chooseNetwork(pick: Pick, slow: number): SwarmOptions['network'] {
  return {
    delayMsMin: slow / 2,
    delayMsMax: slow * pick(1, 4, 20),
    dropProbability: pick(0, 0, 0.01, 0.1),
    duplicateProbability: pick(0, 0, 0.02, 0.1),
    reorderProbability: pick(0, 0, 0.05),
    keepAliveMs: pick(1_000, 4_000),
  }
}

function chosenFaults(random: Random, powerMustHold: boolean): FaultKind[] {
  const choose = (kinds: readonly FaultKind[]): FaultKind[] => {
    const chance = random.unit() * 0.7
    return kinds.filter((kind) => random.unit() < chance && !(powerMustHold && POWER_FAULTS.includes(kind)))
  }
  const chosen = choose(faultKinds)
  const ofDisks = choose(diskFaults)
  return chosen.length + ofDisks.length > 0 ? [...chosen, ...ofDisks] : ['kill']
}
