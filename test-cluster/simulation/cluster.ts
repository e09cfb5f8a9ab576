/** The simulated cluster of one run: hosts, nodes, the network and the invariant checkers. */
import type { Logger } from '@kavka/kernel'
import { Switchboard } from '@kavka/node'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { Network } from '@kavka/testkit'
import { AdminHistory } from './invariants/metadata/admin-history.ts'
import { ControllerRequestChecks } from './invariants/metadata/controller-request-checks.ts'
import { DeletedTopicChecks } from './invariants/storage/deleted-topic-checks.ts'
import { DeliveryChecks } from './invariants/groups/delivery-checks.ts'
import { EarlyFencingChecks } from './invariants/metadata/early-fencing-checks.ts'
import { GroupChecks } from './invariants/groups/group-checks.ts'
import { OwnershipChecks } from './invariants/groups/ownership-checks.ts'
import { LeaderAnswerChecks } from './invariants/replication/leader-answer-checks.ts'
import { IndexChecks } from './invariants/storage/index-checks.ts'
import { MetaFileChecks } from './invariants/storage/meta-file-checks.ts'
import { MetadataChecks } from './invariants/metadata/metadata-checks.ts'
import { QuorumChecks } from './invariants/quorum/quorum-checks.ts'
import { QuorumLogChecks } from './invariants/quorum/quorum-log-checks.ts'
import { VoterChecks } from './invariants/quorum/voter-checks.ts'
import { ReassignmentChecks } from './invariants/metadata/reassignment-checks.ts'
import { RepeatedRequests } from './invariants/metadata/repeated-requests.ts'
import { ReplicationChecks } from './invariants/replication/replication-checks.ts'
import type { ClusterView } from './invariants/cluster-view.ts'
import { createMachine } from './node/machine.ts'
import type { Machine } from './node/machine.ts'
import {
  CLUSTER_ID,
  fileDeleteDelayMsOf,
  indexIntervalBytesOf,
  isCleanedTopic,
  minIsrOf,
} from './node/node-configuration.ts'
import { Processes } from './node/processes.ts'
import type { SimulatedNode } from './node/simulated-node.ts'
import type { SwarmOptions } from './swarm.ts'
import { AwaitedSteps } from './awaited-steps.ts'
import type { GroupStep } from './consumer-groups/member-requests.ts'
import type { ShareStep } from './share-groups/shared-topic.ts'
import { BucketChecks } from './tiering/bucket-checks.ts'
import { TierHistoryChecks } from './tiering/tier-history-checks.ts'
import type { StepName } from './transactions/steps.ts'
import { TransactionChecks } from './transactions/transaction-checks.ts'
import { changingAddresses } from './world/addresses.ts'
import { BrokerPorts } from './world/broker-ports.ts'
import { Sockets } from './world/sockets.ts'
import type { World } from './world/world.ts'

export interface ClusterOptions {
  readonly swarm: SwarmOptions
  readonly logger?: Logger
  /** Clusters that share a bucket need different numbers, up to 9. The default is 0. */
  readonly generation?: number
  readonly clientPort?: number | undefined
}

export class Cluster implements ClusterView {
  readonly world: World
  readonly clusterId: string
  /** All clusters have the same host names, so the port tells them apart. */
  readonly clientPort: number
  readonly network: Network
  readonly brokerPorts: BrokerPorts
  readonly switchboard: Switchboard
  readonly sockets: Sockets
  readonly swarm: SwarmOptions
  readonly nodeIds: readonly NodeId[]
  readonly staticVoterIds: readonly NodeId[]
  readonly voters: VoterChecks
  readonly replication: ReplicationChecks
  readonly quorum: QuorumChecks
  readonly quorumLogs: QuorumLogChecks
  readonly metadata: MetadataChecks
  readonly requests: ControllerRequestChecks
  readonly earlyFencing: EarlyFencingChecks
  readonly repeated = new RepeatedRequests()
  readonly history: AdminHistory
  readonly reassignments: ReassignmentChecks
  readonly metaFiles: MetaFileChecks
  readonly deleted: DeletedTopicChecks
  readonly indexes: IndexChecks
  readonly answers: LeaderAnswerChecks
  readonly groups: GroupChecks
  readonly ownership: OwnershipChecks
  readonly deliveries: DeliveryChecks
  readonly transactions: TransactionChecks
  readonly bucket: BucketChecks
  /** Null without tiered storage, and with the operator and link profiles. */
  readonly tierHistory: TierHistoryChecks | null
  readonly steps = new AwaitedSteps<StepName>()
  readonly groupSteps = new AwaitedSteps<GroupStep | ShareStep>()
  /** No other fault is injected until this time, because a multi-step fault is in progress. */
  quietUntilMs = 0
  /** Not even a harmless fault is injected until this time, because a recovery is being timed. */
  undisturbedUntilMs = 0
  /** Notifies the fault injectors when a member leaves its group, and passes the member's address. */
  readonly memberLeaves = new AwaitedSteps<'left', number>()
  readonly processes: Processes
  readonly #machines = new Map<NodeId, Machine>()
  clientAddresses: readonly number[] = []
  /**
   * These listeners are called in the event-loop tick in which a node receives topic deletions, before the node applies
   * the deletions.
   */
  readonly deletionListeners: ((node: SimulatedNode, deleted: readonly TopicImage[]) => void)[] = []
  /** Called for each committed metadata entry. */
  onImage: (image: MetadataImage) => void = () => {}
  /** Called whenever a node opens or requests a log for which `isCleaned` is true. */
  onCleanedLog: (nodeId: NodeId, log: PartitionLog) => void = () => {}
  /** Called before a leader appends a batch of a client or a coordinator. */
  onAppending: (topic: string, batch: Buffer) => void = () => {}
  /** True once fault injection has ended. */
  isHealing = false

  constructor({ swarm, generation = 0, clientPort = 9092, ...options }: ClusterOptions, world: World) {
    this.world = world
    this.swarm = swarm
    this.clientPort = clientPort
    this.clusterId = generation === 0 ? CLUSTER_ID : `g${generation}${CLUSTER_ID.slice(2)}`
    this.network = new Network(swarm.network, world)
    this.brokerPorts = new BrokerPorts(this.network)
    this.switchboard = new Switchboard({
      wires: this.network,
      brokerPorts: this.brokerPorts,
      nodeAt: (host) => Number(host.slice('node-'.length)) as NodeId,
      ...(swarm.operator !== null && { ipOf: (id) => `10.0.${id}.1` }),
      ...(swarm.changesAddresses && { ipOf: changingAddresses(world, (id) => this.machine(id).incarnations) }),
    })
    this.sockets = new Sockets(this)
    this.nodeIds = Array.from({ length: swarm.nodeCount }, (_, index) => (index + 1) as NodeId)
    this.staticVoterIds = this.nodeIds.slice(0, swarm.voterCount)
    this.voters = new VoterChecks(this.staticVoterIds, world)
    this.replication = new ReplicationChecks(world, this, (topic) => this.isCleaned(topic))
    this.groups = new GroupChecks({ offsetsRetentionMs: swarm.offsetsRetentionMs }, world)
    this.ownership = new OwnershipChecks(world)
    this.deliveries = new DeliveryChecks(world, this)
    this.transactions = new TransactionChecks(world)
    this.replication.onCommitted = (truth, batch) => this.transactions.committed(truth, batch)
    this.bucket = new BucketChecks(world, this)
    this.tierHistory =
      swarm.tiering === null || (swarm.operator ?? swarm.link) !== null ? null : new TierHistoryChecks(this)
    this.bucket.listener = this.tierHistory
    this.replication.deletedBelow = (truth) => this.tierHistory?.startOf(truth) ?? Infinity
    this.reassignments = new ReassignmentChecks(world)
    const { replication, reassignments } = this
    this.metadata = new MetadataChecks({
      world,
      replication,
      reassignments,
      minIsrOf: (image, topic) => minIsrOf(image, topic, swarm),
    })
    this.requests = new ControllerRequestChecks(world, () => this.image)
    this.earlyFencing = new EarlyFencingChecks(world, this)
    this.indexes = new IndexChecks({ indexIntervalBytes: indexIntervalBytesOf(swarm) }, world)
    this.answers = new LeaderAnswerChecks(world)
    this.metaFiles = new MetaFileChecks(world)
    this.deleted = new DeletedTopicChecks({ fileDeleteDelayMs: fileDeleteDelayMsOf(swarm) }, world)
    this.history = new AdminHistory(world, () => this.image)
    this.quorumLogs = new QuorumLogChecks(this.voters, { world })
    this.quorum = new QuorumChecks(this.voters, {
      world,
      logs: this.quorumLogs,
      storeOf: (id) => this.machine(id).store,
      onNewlyCommitted: (entry) => {
        this.voters.committed(entry)
        this.metadata.committed(entry)
        this.onImage(this.image)
      },
    })
    for (const id of this.nodeIds) this.#machines.set(id, createMachine(id, swarm, world))
    // The incarnation selects a node's random stream, and two clusters must not draw the same IDs.
    for (const machine of this.#machines.values()) machine.incarnations = 1_000 * generation
    this.processes = new Processes(this, options)
  }

  /** The committed voter set. */
  get voterIds(): readonly NodeId[] {
    return this.voters.voterIds
  }

  get bootstrapServers(): string {
    return this.nodeIds.map((id) => `node-${id}:${this.clientPort}`).join(',')
  }

  get image(): MetadataImage {
    return this.metadata.image
  }

  /**
   * The replicas of a compacted topic remove records independently. They are therefore compared by content
   * (`cleaned-logs.ts`), not batch by batch.
   */
  isCleaned(topic: string): boolean {
    return isCleanedTopic(topic, this.swarm)
  }

  machine(id: NodeId): Machine {
    return this.#machines.get(id)!
  }

  node(id: NodeId): SimulatedNode | null {
    return this.#machines.get(id)?.node ?? null
  }

  *nodes(): Iterable<SimulatedNode> {
    for (const { node } of this.#machines.values()) if (node !== null) yield node
  }

  get activeController(): SimulatedNode | null {
    for (const node of this.nodes()) if (node.controller?.isActive === true) return node
    return null
  }
}
