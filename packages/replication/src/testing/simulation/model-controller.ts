/**
 * A controller without a quorum that follows Kafka's rules for ISR, epochs and elections. It decides immediately and
 * publishes later.
 */
import { directoryOf, emptyImage, LOST_DIRECTORY, ReplicaLogState, UNASSIGNED_DIRECTORY } from '@kavka/controller'
import type {
  BrokerRegistration,
  MetadataChanges,
  MetadataImage,
  PartitionRegistration,
  TopicImage,
} from '@kavka/controller'
import { assertPresent } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  AlterPartitionRequest,
  AlterPartitionRequestPartitionData,
  AlterPartitionResponse,
  AlterPartitionResponsePartitionData,
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
  BrokerEpoch,
  LeaderEpoch,
  NodeId,
  PartitionEpoch,
  ReportReplicaLogsRequest,
  ReportReplicaLogsRequestReplicaLog,
  Uuid,
} from '@kavka/protocol'

export const TOPIC = 'orders'
export const TOPIC_ID = 'b3JkZXJzb3JkZXJzb3JkZQ' as Uuid
export const LISTENER = 'INTERNAL'

export class ModelController {
  image: MetadataImage = emptyImage
  onChange: () => void = () => {}
  #incarnations = 0
  /** The latest report of each replica, by `broker epoch/partition`. */
  readonly #reports = new Map<string, ReportReplicaLogsRequestReplicaLog>()

  constructor(brokers: readonly NodeId[], assignments: readonly (readonly NodeId[])[]) {
    for (const id of brokers) this.register(id)
    for (const id of brokers) this.#setBroker(id, { fenced: false })
    this.#setPartitions(assignments.map((replicas, partition) => newPartition(partition, replicas)))
  }

  partition(partition: number): PartitionRegistration {
    return assertPresent(this.#partitions()[partition], 'partition')
  }

  isFenced(id: NodeId): boolean {
    return this.image.brokers.get(id)?.fenced !== false
  }

  brokerEpoch(id: NodeId): number {
    return assertPresent(this.image.brokers.get(id), 'broker').epoch
  }

  /** Registers a new incarnation. It stays fenced until `unfence`, and it is not trusted as the last ISR member. */
  register(id: NodeId): number {
    this.fence(id)
    this.#setPartitions(
      this.#partitions().map((known) =>
        known.isr.includes(id) ? changed(known, { isr: [], lastKnownElr: [id] }) : known,
      ),
    )
    const epoch = this.image.offset + 2
    const incarnation = String(++this.#incarnations).padStart(22, 'A')
    const registration: BrokerRegistration = {
      id,
      epoch: epoch as BrokerEpoch,
      incarnationId: incarnation as Uuid,
      endpoints: [{ listener: LISTENER, host: `broker-${id}`, port: 9092, securityProtocol: 'PLAINTEXT' }],
      rack: `rack-${id}`,
      features: new Map(),
      logDirs: [],
      fenced: true,
      inControlledShutdown: false,
      cordonedLogDirs: [],
    }
    this.#update({ brokers: new Map([...this.image.brokers, [id, registration]]) })
    return epoch
  }

  fence(id: NodeId): void {
    if (this.isFenced(id)) return
    this.#setBroker(id, { fenced: true })
    this.#setPartitions(
      this.#partitions().map((partition) => {
        if (!partition.isr.includes(id)) return partition
        const rest = partition.isr.filter((member) => member !== id)
        // The last member stays in the ISR, because no other replica is known to have all committed records.
        return this.#elect(partition, rest.length === 0 ? partition.isr : rest)
      }),
    )
  }

  unfence(id: NodeId): void {
    if (!this.isFenced(id)) return
    this.#setBroker(id, { fenced: false })
    this.#setPartitions(
      this.#partitions().map((partition) =>
        partition.leader === null && partition.isr.length > 0 ? this.#elect(partition, partition.isr) : partition,
      ),
    )
    this.#recover()
  }

  /** Moves the leadership to another member of the ISR. */
  moveLeader(partition: number, to: NodeId): void {
    const known = this.partition(partition)
    if (this.isFenced(to) || !known.isr.includes(to) || known.leader === to) return
    const moved = changed(known, { leader: to, leaderEpoch: (known.leaderEpoch + 1) as LeaderEpoch })
    this.#setPartitions(this.#partitions().map((other) => (other.partition === partition ? moved : other)))
  }

  /** Elects a replica outside the ISR. */
  electUnclean(partition: number, leader: NodeId): void {
    const known = this.partition(partition)
    this.#setPartition(changed(known, { leader, isr: [leader], leaderEpoch: (known.leaderEpoch + 1) as LeaderEpoch }))
  }

  /** Replaces the assignment immediately. It must include the leader. */
  assign(partition: number, replicas: readonly NodeId[]): void {
    const known = this.partition(partition)
    const isr = known.isr.filter((id) => replicas.includes(id))
    this.#setPartition(changed(known, { replicas, isr, directories: replicas.map(() => UNASSIGNED_DIRECTORY) }))
  }

  alterPartition(request: AlterPartitionRequest): AlterPartitionResponse {
    if (this.brokerEpoch(request.brokerId as NodeId) !== request.brokerEpoch) {
      return { throttleTimeMs: 0, errorCode: ErrorCode.STALE_BROKER_EPOCH, topics: [] }
    }
    const topics = request.topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map((asked) => this.#alterOne(request.brokerId as NodeId, asked)),
    }))
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, topics }
  }

  /** Handles a request from a broker's controller channel. */
  answer(apiKey: number, body: unknown): unknown {
    if (apiKey === ApiKey.AssignReplicasToDirs) return this.assignReplicasToDirs(body as AssignReplicasToDirsRequest)
    if (apiKey === ApiKey.ReportReplicaLogs) return this.reportReplicaLogs(body as ReportReplicaLogsRequest)
    return this.alterPartition(body as AlterPartitionRequest)
  }

  reportReplicaLogs({ brokerId, brokerEpoch, replicaLogs }: ReportReplicaLogsRequest): { errorCode: number } {
    if (this.brokerEpoch(brokerId as NodeId) !== brokerEpoch) return { errorCode: ErrorCode.STALE_BROKER_EPOCH }
    for (const report of replicaLogs) this.#reports.set(`${brokerEpoch}/${report.partitionIndex}`, report)
    this.#recover()
    return { errorCode: ErrorCode.NONE }
  }

  assignReplicasToDirs(request: AssignReplicasToDirsRequest): AssignReplicasToDirsResponse {
    const broker = request.brokerId as NodeId
    if (this.brokerEpoch(broker) !== request.brokerEpoch) {
      return { throttleTimeMs: 0, errorCode: ErrorCode.STALE_BROKER_EPOCH, directories: [] }
    }
    const directories = request.directories.map(({ id, topics }) => ({
      id,
      topics: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex }) => {
          return { partitionIndex, errorCode: this.#assignOne(broker, partitionIndex, id) }
        }),
      })),
    }))
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, directories }
  }

  isLost(partition: number, broker: NodeId): boolean {
    return directoryOf(this.partition(partition), broker) === LOST_DIRECTORY
  }

  /** Unclean recovery in its simplest form: it waits for every replica and elects the most complete log. */
  #recover(): void {
    for (const known of this.#partitions().filter(({ isr }) => isr.length === 0)) {
      const logs = known.replicas.flatMap((id) => {
        const report = this.#reports.get(`${this.brokerEpoch(id)}/${known.partition}`)
        return report?.partitionEpoch === known.partitionEpoch && !this.isFenced(id) ? [{ id, ...report }] : []
      })
      const isLastKnown = ({ id }: { readonly id: NodeId }): number => Number(known.lastKnownElr.includes(id))
      const [best] = logs
        .filter(({ state }) => state !== ReplicaLogState.OFFLINE)
        .toSorted(
          (a, b) =>
            b.lastEpoch - a.lastEpoch ||
            b.endOffset - a.endOffset ||
            a.state - b.state ||
            isLastKnown(b) - isLastKnown(a),
        )
      if (best === undefined || logs.length < known.replicas.length) continue
      const directories = known.directories.with(known.replicas.indexOf(best.id), best.directoryId)
      this.#setPartition(this.#elect({ ...known, directories, lastKnownElr: [] }, [best.id]))
    }
  }

  /** A lost replica leaves the ISR in a new leader epoch, if another member can lead. */
  #assignOne(broker: NodeId, partition: number, directory: Uuid): number {
    const known = this.partition(partition)
    const assigned = { ...known, directories: known.directories.with(known.replicas.indexOf(broker), directory) }
    if (directory !== LOST_DIRECTORY) {
      this.#setPartition(changed(assigned, {}))
      return ErrorCode.NONE
    }
    const isr = known.isr.filter((id) => id !== broker)
    const others = known.replicas.filter((id) => isr.includes(id) && !this.isFenced(id))
    if (known.isr.includes(broker) && others.length === 0) return ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
    const leader = known.leader === broker ? others[0]! : known.leader
    const leaderEpoch = (known.leaderEpoch + 1) as LeaderEpoch
    this.#setPartition(changed(assigned, { isr, leader, leaderEpoch }))
    return ErrorCode.NONE
  }

  #setPartition(changedOne: PartitionRegistration): void {
    this.#setPartitions(
      this.#partitions().map((other) => (other.partition === changedOne.partition ? changedOne : other)),
    )
  }

  #alterOne(broker: NodeId, asked: AlterPartitionRequestPartitionData): AlterPartitionResponsePartitionData {
    const known = this.partition(asked.partitionIndex)
    const errorCode = this.#problemWith(broker, known, asked)
    // Bumping the partition epoch makes the rejection final, so the leader stops waiting for that replica.
    if (errorCode === ErrorCode.INELIGIBLE_REPLICA) this.#setPartition(changed(known, {}))
    if (errorCode !== ErrorCode.NONE) return answer(known, errorCode)
    const isr = asked.newIsrWithEpochs.map(({ brokerId }) => brokerId as NodeId)
    const altered = changed(known, { isr })
    this.#setPartitions(this.#partitions().map((other) => (other.partition === known.partition ? altered : other)))
    return answer(altered, ErrorCode.NONE)
  }

  #problemWith(broker: NodeId, known: PartitionRegistration, asked: AlterPartitionRequestPartitionData): number {
    if (asked.leaderEpoch > known.leaderEpoch || asked.partitionEpoch > known.partitionEpoch) {
      return ErrorCode.NOT_CONTROLLER
    }
    if (asked.leaderEpoch < known.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
    if (broker !== known.leader) return ErrorCode.INVALID_REQUEST
    if (asked.partitionEpoch < known.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION
    const isr = asked.newIsrWithEpochs
    if (!isr.some(({ brokerId }) => brokerId === broker)) return ErrorCode.INVALID_REQUEST
    const isIneligible = isr.some(
      ({ brokerId, brokerEpoch }) =>
        this.isFenced(brokerId as NodeId) ||
        this.brokerEpoch(brokerId as NodeId) !== brokerEpoch ||
        this.isLost(known.partition, brokerId as NodeId),
    )
    return isIneligible ? ErrorCode.INELIGIBLE_REPLICA : ErrorCode.NONE
  }

  #elect(partition: PartitionRegistration, isr: readonly NodeId[]): PartitionRegistration {
    const { leader } = partition
    const isFit = (id: NodeId): boolean => isr.includes(id) && !this.isFenced(id)
    const next = leader !== null && isFit(leader) ? leader : (partition.replicas.find(isFit) ?? null)
    if (next === leader) return changed(partition, { isr })
    return changed(partition, { isr, leader: next, leaderEpoch: (partition.leaderEpoch + 1) as LeaderEpoch })
  }

  #partitions(): readonly PartitionRegistration[] {
    return this.image.topics.byId.get(TOPIC_ID)?.partitions ?? []
  }

  #setBroker(id: NodeId, change: Partial<BrokerRegistration>): void {
    const broker = assertPresent(this.image.brokers.get(id), 'broker')
    this.#update({ brokers: new Map([...this.image.brokers, [id, { ...broker, ...change }]]) })
  }

  #setPartitions(partitions: readonly PartitionRegistration[]): void {
    const before = this.#partitions()
    if (partitions.length === before.length && partitions.every((partition, at) => partition === before[at])) return
    const topic: TopicImage = { id: TOPIC_ID, name: TOPIC, partitions }
    this.#update({ topics: { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([[TOPIC, topic]]) } })
  }

  #update(change: Partial<MetadataImage>): void {
    this.image = { ...this.image, ...change, offset: this.image.offset + 1 }
    this.onChange()
  }
}

/** Computes the changes between two images, as the metadata loader does. */
export function changesBetween(previous: MetadataImage, image: MetadataImage): MetadataChanges {
  const topics = new Set<Uuid>()
  for (const [id, topic] of image.topics.byId) if (previous.topics.byId.get(id) !== topic) topics.add(id)
  const deleted = new Map<Uuid, TopicImage>()
  for (const [id, topic] of previous.topics.byId) if (!image.topics.byId.has(id)) deleted.set(id, topic)
  const brokers = new Set<NodeId>()
  for (const [id, broker] of image.brokers) if (previous.brokers.get(id) !== broker) brokers.add(id)
  const configs = [...image.configs.keys()].filter((key) => image.configs.get(key) !== previous.configs.get(key))
  return {
    topicsCreatedOrChanged: topics,
    topicsDeleted: deleted,
    brokersChanged: brokers,
    configsChanged: new Set(configs),
    featuresChanged: false,
  }
}

/** Returns a new partition with all replicas in the ISR and the first replica as leader. */
export function newPartition(partition: number, replicas: readonly NodeId[]): PartitionRegistration {
  return {
    partition,
    replicas,
    isr: replicas,
    elr: [],
    lastKnownElr: [],
    addingReplicas: [],
    directories: replicas.map(() => UNASSIGNED_DIRECTORY),
    removingReplicas: [],
    leader: replicas[0] ?? null,
    leaderRecovery: 'recovered',
    leaderEpoch: 0 as LeaderEpoch,
    partitionEpoch: 0 as PartitionEpoch,
  }
}

/** Applies a change and bumps the partition epoch. */
export function changed(known: PartitionRegistration, change: Partial<PartitionRegistration>): PartitionRegistration {
  return { ...known, ...change, partitionEpoch: (known.partitionEpoch + 1) as PartitionEpoch }
}

function answer(known: PartitionRegistration, errorCode: number): AlterPartitionResponsePartitionData {
  return {
    partitionIndex: known.partition,
    errorCode,
    leaderId: known.leader ?? -1,
    leaderEpoch: known.leaderEpoch,
    isr: known.isr,
    leaderRecoveryState: 0,
    partitionEpoch: known.partitionEpoch,
  }
}
