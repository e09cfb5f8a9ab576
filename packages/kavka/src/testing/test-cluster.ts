/** Implements the `Cluster` interface of `kavka/testing`. */
import type { NodeParts } from '@kavka/node'
import { partitionOfKey } from '@kavka/client'
import { sleep, systemScheduler } from '@kavka/kernel'
import {
  ApiKey,
  buildBatch,
  ErrorCode,
  errorName,
  GROUP_METADATA_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '@kavka/protocol'
import type { CreateTopicsResponse, NodeId, RecordToWrite, TopicPartition } from '@kavka/protocol'
import type { Network } from '@kavka/testkit'
import type {
  Answer,
  ApiName,
  Cluster,
  ClusterClock,
  ClusterNode,
  Group,
  PendingAnswer,
  RecordsWanted,
  RecordToProduce,
  StoredRecord,
  TopicOptions,
} from '../testing.ts'
import type { FaultInjector } from './fault-injector.ts'
import { BatchIdentities } from './batch-identities.ts'
import { durationMs } from './duration.ts'
import { groupOf } from './group-view.ts'
import type { Member } from './member.ts'
import { checkNames } from '../library/known-names.ts'
import type { KnownNames } from '../library/known-names.ts'
import { splitIntoBatches } from './split-into-batches.ts'
import { storedRecords } from './stored-records.ts'
import { NetworkFaults } from './network-faults.ts'
import type { TestClock } from './test-clock.ts'
import { until } from './until.ts'
import type { WaitOptions } from './until.ts'

type Broker = NonNullable<NodeParts['broker']>

export interface TestClusterParts {
  readonly clock: TestClock
  readonly calendar: TestClock
  readonly network: Network
  readonly latency: { delayMs: number }
  readonly members: ReadonlyMap<NodeId, Member>
  readonly answers: FaultInjector
  /** Internal errors that crashed nodes. */
  readonly crashes: readonly Error[]
  /** Resolves when the nodes are idle. */
  settled(): Promise<void>
}

const REPLICAS_MAX = 3
const TIMEOUT_MS = 10_000
/** How long to wait for an unresponsive controller before retrying. */
const RESPONSE_TIMEOUT_MS = 1_000
/**
 * While waiting for a failover, a call alternates between waiting in real time and skipping the clock forward. These
 * constants set the length of each wait and of each skip.
 */
const SKIP_AFTER_MS = 2
const SKIP_MS = 250
/** Limits the skipped time, because no broker is ever fenced without a controller majority. */
const SKIPPED_MS_MAX = 30_000
const topicNames: KnownNames<TopicOptions> = { partitions: true, replicas: true, config: true }
const wantedNames: KnownNames<RecordsWanted> = { count: true, partition: true, timeoutMs: true }
const recordNames: KnownNames<RecordToProduce> = {
  key: true,
  value: true,
  headers: true,
  partition: true,
  timestamp: true,
}
/**
 * Extra fields of a record returned by `cluster.records` or a client. They are accepted so that such a record can be
 * produced again unchanged.
 */
const readNames = {
  offset: true,
  json: true,
  topic: true,
  leaderEpoch: true,
  attributes: true,
  size: true,
  timestampType: true,
  magicByte: true,
  isControlRecord: true,
  batchContext: true,
  keyBytes: true,
  valueBytes: true,
} as const

export class TestCluster implements Cluster {
  readonly #parts: TestClusterParts
  readonly #networkFaults: NetworkFaults
  readonly clock: ClusterClock
  readonly nodes: readonly ClusterNode[]
  readonly #batchIdentities = new BatchIdentities()
  #isStopped = false

  constructor(parts: TestClusterParts) {
    const { calendar, settled, members, network } = parts
    this.#parts = parts
    this.#networkFaults = new NetworkFaults(network, members.keys())
    this.clock = {
      now: () => calendar.wallMs(),
      advance: (duration) => calendar.advance(durationMs(duration), settled),
    }
    this.nodes = Array.from(members.values(), (member) => this.#handleOf(member))
  }

  get bootstrap(): string[] {
    return this.nodes.map(({ address }) => address)
  }

  get restProxyUrl(): string {
    const url = Array.from(this.#parts.members.values(), (one) => one.restProxyUrl).find((one) => one !== null)
    if (url === undefined) throw new Error('cluster.restProxyUrl: needs a running node with the REST Proxy')
    return url
  }

  get schemaRegistryUrl(): string {
    const url = Array.from(this.#parts.members.values(), (one) => one.schemaRegistryUrl).find((one) => one !== null)
    if (url === undefined) throw new Error('cluster.schemaRegistryUrl: needs a running node with the schema registry')
    return url
  }

  get consoleUrl(): string {
    const url = Array.from(this.#parts.members.values(), (member) => member.consoleUrl).find((one) => one !== null)
    if (url === undefined)
      throw new Error('cluster.consoleUrl: needs a running node and startCluster({ console: true })')
    return url
  }

  node(id: number): ClusterNode {
    const node = this.nodes[id - 1]
    if (node === undefined) throw new Error(`cluster.node(${id}): valid node IDs are 1 to ${this.nodes.length}`)
    return node
  }

  leader(topic: string, partition = 0): ClusterNode {
    const leading = this.#leading(topic, partition)
    if (leading === null) throw new Error(`cluster.leader: partition ${topic}-${partition} has no leader`)
    return this.node(leading.id)
  }

  partition(...parts: readonly (readonly number[])[]): void {
    this.#networkFaults.partition(parts)
  }

  slowLinks(delayMs: number): void {
    this.#parts.latency.delayMs = delayMs
  }

  heal(): void {
    this.#parts.latency.delayMs = 0
    this.#networkFaults.heal()
  }

  answer(api: ApiName, answer: Answer): PendingAnswer {
    return this.#parts.answers.add(api, answer)
  }

  async createTopic(name: string, options: TopicOptions = {}): Promise<void> {
    checkNames('cluster.createTopic', options, topicNames)
    const { errorCode, errorMessage } = await this.#skippingToFailover(this.#create(name, options))
    if (errorCode !== ErrorCode.NONE)
      throw new Error(`cluster.createTopic: failed to create ${name} (${errorName(errorCode)}): ${errorMessage}`)
    await this.#served(name, options.partitions ?? 1)
  }

  async #create(
    name: string,
    { partitions = 1, replicas, config = {} }: TopicOptions,
  ): Promise<CreateTopicsResponse['topics'][number]> {
    const topic = {
      name,
      numPartitions: partitions,
      replicationFactor: replicas ?? Math.min(this.nodes.length, REPLICAS_MAX),
      assignments: [],
      configs: Object.entries(config).map(([key, value]) => ({ name: key, value: String(value) })),
    }
    const isNew = this.#partitionCount(name) === 0
    let isInDoubt = false
    return this.#until(`the creation of topic ${name}`, async () => {
      const member = this.#contactNode()
      if (member === null) return null
      const response = await this.#unless(
        () => !isResponsive(member),
        this.#ask<CreateTopicsResponse>(member, ApiKey.CreateTopics, 7, {
          topics: [topic],
          timeoutMs: RESPONSE_TIMEOUT_MS,
          validateOnly: false,
        }),
      )
      const [created] = response?.topics ?? []
      if (created !== undefined && created.errorCode !== ErrorCode.REQUEST_TIMED_OUT) {
        return isInDoubt && created.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
          ? { ...created, errorCode: ErrorCode.NONE }
          : created
      }
      // The node or the controller did not respond, but may have created the topic.
      isInDoubt = isNew
      return null
    })
  }

  async #served(name: string, partitions: number): Promise<void> {
    await this.#skippingToFailover(
      this.#until(`a leader for every partition of ${name}`, () => (this.#isServed(name, partitions) ? true : null)),
    )
  }

  /**
   * Called when no node knows the topic. The topic may still exist, because another caller may be creating it or the
   * nodes that know it may be down.
   */
  async #createIfMissing(name: string): Promise<void> {
    const { errorCode, errorMessage } = await this.#skippingToFailover(this.#create(name, {}))
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) {
      throw new Error(`cluster.produce: failed to create ${name} (${errorName(errorCode)}): ${errorMessage}`)
    }
    await this.#served(name, await this.#until(`the metadata of ${name}`, () => this.#partitionCount(name) || null))
  }

  async produce(topic: string, ...records: readonly (RecordToProduce | string)[]): Promise<void> {
    if (this.#partitionCount(topic) === 0) await this.#createIfMissing(topic)
    const count = this.#partitionCount(topic)
    const byPartition = new Map<number, RecordToWrite[]>()
    for (const one of records) {
      const record: RecordToProduce = typeof one === 'string' ? { value: one } : one
      checkNames(
        'cluster.produce',
        record,
        Object.hasOwn(record, 'value') ? { ...recordNames, ...readNames } : recordNames,
      )
      const { partition = partitionFor(record.key, count) } = record
      const written = byPartition.get(partition)
      if (written === undefined) byPartition.set(partition, [this.#toWrite(record)])
      else written.push(this.#toWrite(record))
    }
    await this.#skippingToFailover(
      Promise.all(
        Array.from(byPartition, async ([partition, written]) => {
          for (const batch of splitIntoBatches(written)) await this.#append(topic, partition, batch)
        }),
      ),
    )
  }

  /**
   * An isolated or paused broker blocks writes until its session expires. While `work` waits for the session to expire,
   * this method fast-forwards the clock that drives heartbeats and elections. `cluster.clock`, which ages records and
   * groups, is not affected.
   */
  async #skippingToFailover<Result>(work: Promise<Result>): Promise<Result> {
    const { clock, settled } = this.#parts
    const state = { isDone: false }
    const done = Promise.allSettled([work]).then(() => void (state.isDone = true))
    for (
      let skippedMs = 0;
      !state.isDone && skippedMs < SKIPPED_MS_MAX && this.#awaitsFencing();
      skippedMs += SKIP_MS
    ) {
      await Promise.race([done, sleep(systemScheduler, SKIP_AFTER_MS)])
      if (!state.isDone) await clock.advance(SKIP_MS, settled)
    }
    return work
  }

  /** Resolves when the other nodes know that this node leads no partition. It is not part of the public API. */
  async failedOver(id: number): Promise<void> {
    // The other nodes may not know yet of a new topic that this node leads.
    const failed = [...this.#parts.members.values()].find((member) => member.id === id)
    const offset = failed?.parts?.metadata.loader.publishedImage.offset ?? -1
    const isReplaced = ({ parts }: Member): boolean =>
      parts!.metadata.loader.publishedImage.offset >= offset &&
      [...parts!.metadata.loader.publishedImage.topics.byName.values()].every(({ partitions }) =>
        partitions.every(({ leader }) => leader !== id),
      )
    const others = [...this.#parts.members.values()].filter((member) => member.id !== id)
    await this.#skippingToFailover(
      this.#until(`the failover of node ${id}`, () => others.filter(isResponsive).every(isReplaced) || null, {
        timeoutMs: SKIPPED_MS_MAX,
      }),
    )
  }

  #awaitsFencing(): boolean {
    const contactNode = this.#contactNode()
    if (contactNode === null) return false
    const { brokers } = contactNode.parts!.metadata.loader.publishedImage
    const isUnreachable = ({ id, isPaused }: Member): boolean =>
      isPaused || !this.#networkFaults.reaches(contactNode.id, id)
    return [...this.#parts.members.values()].some(
      (member) => isUnreachable(member) && brokers.get(member.id)?.fenced === false,
    )
  }

  /** A coordinator acknowledges a commit before it has written the markers that make the records visible. */
  #awaitsMarker(topicPartition: TopicPartition): boolean {
    return [...this.#parts.members.values()].some(
      (member) =>
        this.#leads(member, TRANSACTION_STATE_TOPIC) &&
        member.parts!.broker!.transactions.markers.isPendingFor(topicPartition),
    )
  }

  #leads({ id }: Member, topic: string): boolean {
    return Array.from(
      { length: this.#partitionCount(topic) },
      (_, partition) => this.#leading(topic, partition)?.id,
    ).includes(id)
  }

  async records(topic: string, wanted: RecordsWanted = {}): Promise<StoredRecord[]> {
    checkNames('cluster.records', wanted, wantedNames)
    const { count = 0, partition, timeoutMs = TIMEOUT_MS } = wanted
    let there = 0
    return this.#until(
      `${count} records in ${topic}`,
      async () => {
        // With all nodes down, the topic's content is unknown.
        if (!this.nodes.some(({ isUp }) => isUp)) return null
        const partitions =
          partition === undefined
            ? Array.from({ length: this.#partitionCount(topic) }, (_, index) => index)
            : [partition]
        const found: StoredRecord[] = []
        for (const index of partitions) {
          if (this.#awaitsMarker({ topic, partition: index })) return null
          const leading = this.#leading(topic, index)
          const stored =
            leading === null
              ? null
              : await this.#unlessReplaced(
                  leading.id,
                  { topic, partition: index },
                  storedRecords(leading.broker.replicas, { topic, partition: index }),
                )
          if (stored === null) return null
          for (const record of stored) found.push(record)
        }
        there = found.length
        return there >= count ? found : null
      },
      { timeoutMs, instead: () => `found ${there}` },
    )
  }

  group(id: string, isWanted: (group: Group) => boolean = () => true): Promise<Group> {
    let group: Group | null = null
    return this.#until(
      `the expected state of group ${id}`,
      async () => {
        const coordinator = this.#coordinatorOf(id)
        const endOf = (topic: string, partition: number): number => {
          return this.#leading(topic, partition)?.broker.replicas.partition({ topic, partition })?.highWatermark ?? 0
        }
        group =
          coordinator === null
            ? null
            : await this.#unlessReplaced(
                coordinator.id,
                { topic: GROUP_METADATA_TOPIC, partition: coordinator.partition },
                groupOf(id, coordinator.broker.groups, endOf),
              )
        return group !== null && isWanted(group) ? group : null
      },
      { instead: () => (group === null ? 'it has no coordinator' : `actual state: ${JSON.stringify(group)}`) },
    )
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    const { members, clock, calendar, crashes } = this.#parts
    await Promise.all(Array.from(members.values(), (member) => member.kill()))
    clock.stop()
    calendar.stop()
    if (crashes.length > 0)
      throw new Error(`a node crashed with an internal error: ${crashes[0]!.message}`, { cause: crashes[0] })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #handleOf(member: Member): ClusterNode {
    const start = async (): Promise<void> => {
      if (this.#isStopped) throw new Error(`cluster.node(${member.id}).start: the cluster is stopped`)
      await member.start()
    }
    let freeDisk = (): void => {}
    return {
      id: member.id,
      get address() {
        return member.port === 0 ? '' : `127.0.0.1:${member.port}`
      },
      get isUp() {
        return member.isUp
      },
      kill: () => member.kill(),
      stop: () => member.stop(),
      start,
      restart: async () => {
        await member.kill()
        await start()
      },
      pause: () => member.pause(),
      resume: () => member.resume(),
      isolate: () => this.#networkFaults.isolate(member.id),
      rejoin: () => this.#networkFaults.rejoin(member.id),
      fillDisk: () => {
        freeDisk()
        freeDisk = member.disk.inject({ operation: 'write', code: 'ENOSPC' })
      },
      freeDisk: () => freeDisk(),
    }
  }

  /**
   * Returns the responsive node that can reach the largest number of other nodes. If a network partition has a majority
   * side, the node is on that side.
   */
  #contactNode(): Member | null {
    const responsive = [...this.#parts.members.values()].filter(isResponsive)
    const reachedBy = ({ id }: Member): number =>
      responsive.filter((other) => this.#networkFaults.reaches(id, other.id)).length
    return responsive.toSorted((one, other) => reachedBy(other) - reachedBy(one))[0] ?? null
  }

  /** Calls the node's request handler directly, as if a client had connected. */
  async #ask<Response>(member: Member, apiKey: number, apiVersion: number, request: unknown): Promise<Response> {
    const table = member.parts!.tables.broker!
    const handled = await table.handlers
      .find(({ api }) => api.key === apiKey)!
      .handle(request, {
        apiKey,
        apiVersion,
        correlationId: 0,
        clientId: 'kavka/testing',
        listener: 'PLAINTEXT',
        listenerRole: 'broker',
        securityProtocol: 'PLAINTEXT',
        principal: { type: 'User', name: 'ANONYMOUS' },
        connectionId: '',
        clientHost: '127.0.0.1',
      })
    if (handled.kind !== 'response') throw new Error(`kavka/testing: no response to API ${apiKey}`)
    return handled.body as Response
  }

  #leading(topic: string, partition: number): { readonly id: NodeId; readonly broker: Broker } | null {
    let newest: { readonly id: NodeId; readonly broker: Broker; readonly epoch: number } | null = null
    for (const { id, parts } of this.#parts.members.values()) {
      const broker = parts?.broker ?? null
      const view = broker?.replicas.partition({ topic, partition }) ?? null
      if (broker !== null && view?.role === 'leader' && view.leaderEpoch > (newest?.epoch ?? -1))
        newest = { id, broker, epoch: view.leaderEpoch }
    }
    return newest
  }

  #coordinatorOf(group: string): { readonly id: NodeId; readonly partition: number; readonly broker: Broker } | null {
    const count = this.#partitionCount(GROUP_METADATA_TOPIC)
    for (let partition = 0; partition < count; partition++) {
      const leading = this.#leading(GROUP_METADATA_TOPIC, partition)
      if (leading?.broker.groups.partitionOf(group) === partition) return { ...leading, partition }
    }
    return null
  }

  #partitionCount(topic: string): number {
    let count = 0
    for (const { parts } of this.#parts.members.values()) {
      count = Math.max(count, parts?.metadata.loader.publishedImage.topics.byName.get(topic)?.partitions.length ?? 0)
    }
    return count
  }

  /** Whether all reachable nodes know the topic and every partition has a leader. */
  #isServed(topic: string, partitions: number): boolean {
    const contactNode = this.#contactNode()
    const reachable = [...this.#parts.members.values()].filter(
      (member) => isResponsive(member) && this.#networkFaults.reaches(contactNode!.id, member.id),
    )
    const isKnown = reachable.every(({ parts }) => parts!.metadata.loader.publishedImage.topics.byName.has(topic))
    return (
      isKnown &&
      Array.from({ length: partitions }, (_, partition) => this.#leading(topic, partition)).every(
        (leading) => leading !== null,
      )
    )
  }

  /** The producer ID and epoch let a new leader deduplicate a retried batch. */
  async #append(topic: string, partition: number, records: readonly RecordToWrite[]): Promise<void> {
    let lastErrorCode: number = ErrorCode.NONE
    const name = this.#batchIdentities.take()
    const attempt = async (): Promise<true | null> => {
      const leading = this.#leading(topic, partition)
      // Skip a paused leader: it would append the batch when it resumes, unless a failover came first.
      if (leading === null || this.#parts.members.get(leading.id)!.isPaused) return null
      // Rebuild the batch for each attempt, because the log keeps and modifies the buffer.
      const entries = [
        {
          topicPartition: { topic, partition },
          topicId: null,
          records: buildBatch(records, { ...name, baseSequence: 0 }),
        },
      ]
      const appended = leading.broker.replicas.append({ acks: -1, timeoutMs: TIMEOUT_MS, origin: 'client', entries })
      return this.#unlessReplaced(
        leading.id,
        { topic, partition },
        appended.then(([result]) => {
          lastErrorCode = result!.errorCode
          return lastErrorCode === ErrorCode.NONE ? true : null
        }),
      )
    }
    try {
      await this.#until(`an acknowledgment of ${topic}-${partition}`, attempt, {
        instead: () =>
          lastErrorCode === ErrorCode.NONE
            ? 'the partition has no leader, or its leader is unresponsive'
            : `the last attempt failed with ${errorName(lastErrorCode)}`,
      })
    } finally {
      this.#batchIdentities.giveBack(name)
    }
  }

  /** Resolves with null once the leader changes, because a dead or isolated leader never responds. */
  #unlessReplaced<Result>(
    leader: NodeId,
    { topic, partition }: TopicPartition,
    answer: Promise<Result>,
  ): Promise<Result | null> {
    return this.#unless(() => (this.#leading(topic, partition)?.id ?? leader) !== leader, answer)
  }

  /** Like `until`, but rejects as soon as the cluster stops. */
  #until<T>(what: string, look: () => T | null | Promise<T | null>, options?: WaitOptions): Promise<T> {
    return until(
      what,
      () => {
        if (this.#isStopped) throw new Error(`kavka/testing: the cluster was stopped while waiting for ${what}`)
        return look()
      },
      options,
    )
  }

  /** Resolves with null if `isAbandoned` becomes true or the timeout expires first. */
  async #unless<Result>(isAbandoned: () => boolean, answer: Promise<Result>): Promise<Result | null> {
    const looking = { isOver: false }
    const abandoned = this.#until('a response', () => (looking.isOver || isAbandoned() ? true : null))
    try {
      return await Promise.race([
        answer,
        abandoned.then(
          () => null,
          () => null,
        ),
      ])
    } finally {
      looking.isOver = true
    }
  }

  #toWrite(record: RecordToProduce & Partial<Pick<StoredRecord, 'keyBytes' | 'valueBytes'>>): RecordToWrite {
    const { key = null, value, headers = {}, timestamp = this.clock.now() } = record
    const entries = Object.entries(headers).map(([name, text]) => ({ key: name, value: Buffer.from(text) }))
    return {
      timestamp,
      key: bytesOf(key, record.keyBytes?.()),
      value: bytesOf(value, record.valueBytes?.()),
      headers: entries,
    }
  }
}

/** Whether the node is running and not paused. */
function isResponsive({ isUp, isPaused }: Member): boolean {
  return isUp && !isPaused
}

function partitionFor(key: RecordToProduce['key'], count: number): number {
  return key === undefined || key === null ? 0 : partitionOfKey(Buffer.from(key), count)
}

/** `stored` holds the original bytes of a record from `cluster.records`, whose text form is lossy for binary data. */
function bytesOf(value: unknown, stored: Uint8Array | null = null): Buffer | null {
  if (value === null || value === undefined) return null
  if (stored !== null && Buffer.from(stored).toString() === value) return Buffer.from(stored)
  if (typeof value === 'string') return Buffer.from(value)
  return value instanceof Uint8Array ? Buffer.from(value) : Buffer.from(JSON.stringify(value))
}
