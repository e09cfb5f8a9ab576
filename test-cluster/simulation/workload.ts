/** The clients, topics and features that a seed of the protocol profile runs. */
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import { applicationTopics } from './applications/application-load.ts'
import { ApplicationRun } from './applications/application-run.ts'
import { BackupRun } from './backup/backup-run.ts'
import { byCommittedLogs } from './backup/point-history.ts'
import type { Admin } from './clients/admin.ts'
import { Consumer } from './clients/consumer.ts'
import { GROUP_TOPIC, GroupMember } from './clients/group-member.ts'
import { startPassingClient } from './clients/passing-client.ts'
import { GroupConsumers } from './consumer-groups/group-consumers.ts'
import { Producer } from './clients/producer.ts'
import { startOffsetAsker } from './clients/offset-asker.ts'
import { startOffsetKeeper, startOffsetReader } from './clients/offset-keeper.ts'
import { PASSING_TOPICS, startTopicAdmin, startTopicWatcher } from './clients/topic-admin.ts'
import type { Cluster } from './cluster.ts'
import { ShareConsumers } from './share-groups/share-consumers.ts'
import { SHARED_TOPIC } from './share-groups/shared-topic.ts'
import { STREAMS_TOPICS } from './streams/streams-load.ts'
import { StreamsRun } from './streams/streams-run.ts'
import type { SwarmOptions } from './swarm.ts'
import { tierSettingsOf } from './tiering/tier-load.ts'
import { TierRun } from './tiering/tier-run.ts'
import { POSTINGS_TOPIC, transactionalTopics } from './transactions/transactional-load.ts'
import { TransactionalClients } from './transactions/transactional-clients.ts'
import { startVoterAdmin } from './clients/voter-admin.ts'

const TIERED_TOPICS: readonly string[] = [GROUP_TOPIC, ...PASSING_TOPICS, POSTINGS_TOPIC, SHARED_TOPIC]

export class Workload {
  transactional: TransactionalClients | null = null
  readers: GroupConsumers | null = null
  sharers: ShareConsumers | null = null
  applications: ApplicationRun | StreamsRun | null = null
  tiers: TierRun | null = null
  backup: BackupRun | null = null
  readonly #cluster: Cluster
  readonly #admin: Admin
  #producers: Producer[] = []
  #consumers: Consumer[] = []
  #members: GroupMember[] = []
  #doubles: GroupMember[] = []

  constructor(cluster: Cluster, admin: Admin) {
    this.#cluster = cluster
    this.#admin = admin
  }

  start(): void {
    this.#createClients(this.#cluster.swarm)
    this.#createTopics()
  }

  /** The clients finish their pending work, and start no more. */
  stop(): void {
    this.tiers?.heal()
    for (const producer of this.#producers) producer.isStopping = true
    for (const member of this.#members) member.mayLeave = false
    this.transactional?.stop()
    this.readers?.stop()
    this.sharers?.stop()
    this.applications?.heal()
    for (const double of this.#doubles) double.isRetired = true
  }

  /** Describes a client that has not recovered yet, or returns null. */
  unsettled(): string | null {
    for (const producer of this.#producers) if (!producer.isIdle) return producer.describe()
    for (const consumer of this.#consumers)
      if (!consumer.client.process.isAlive) return `${consumer.client.name} has ended`
    return this.#unsettledGroup()
  }

  #unsettledGroup(): string | null {
    const generations = new Set(this.#members.map(({ generation }) => generation))
    for (const member of this.#members) if (!member.isSettled) return `${member.client.name} is ${member.phase}`
    if (generations.size > 1) return `generations ${[...generations].join()}`
    const owned = this.#members.flatMap((member) => member.owned)
    return this.#members.length === 0 || new Set(owned).size === 4 ? null : `owned: ${owned.join()}`
  }

  #createClients(swarm: SwarmOptions): void {
    let address = 101
    this.#producers = Array.from(
      { length: swarm.producerCount },
      (_, index) => new Producer(`producer-${index}`, address++, this.#cluster),
    )
    this.#consumers = Array.from(
      { length: swarm.consumerCount },
      (_, index) => new Consumer(`consumer-${index}`, address++, this.#cluster),
    )
    this.#members = Array.from({ length: swarm.memberCount }, (_, index) => {
      const name = `member-${index}`
      const instanceId = swarm.staticDoubles && index === 0 ? [name] : []
      return new GroupMember(name, address++, 'group', this.#cluster, ...instanceId)
    })
    startOffsetAsker('offset-asker', address++, this.#cluster)
    startOffsetKeeper('offset-keeper', address++, this.#cluster)
    startOffsetReader('offset-reader', address++, this.#cluster)
    for (let index = 0; index < swarm.adminCount; index++)
      startTopicAdmin(`topic-admin-${index}`, address++, this.#cluster)
    if (swarm.adminCount > 0) startTopicWatcher('topic-watcher', address++, this.#cluster)
    if (swarm.staticDoubles) this.#doubles = this.#doubleOf(this.#members[0], address++)
    for (let index = 0; index < (swarm.passing?.clientCount ?? 0); index++)
      startPassingClient(`passing-${index}`, address++, this.#cluster)
    if (swarm.transactions !== null) {
      this.transactional = new TransactionalClients(swarm.transactions, address, this.#cluster)
      address = this.transactional.nextAddress
    }
    if (swarm.consumerGroup !== null) {
      this.readers = new GroupConsumers(swarm.consumerGroup, address, this.#cluster)
      address = this.readers.nextAddress
    }
    if (swarm.shareGroup !== null) {
      this.sharers = new ShareConsumers(swarm.shareGroup, address, this.#cluster)
      address = this.sharers.nextAddress
    }
    if (swarm.applications !== null) this.applications = new ApplicationRun(swarm.applications, address, this.#cluster)
    if (swarm.streams !== null) this.applications = new StreamsRun(swarm.streams, address, this.#cluster)
    address = this.applications?.nextAddress ?? address
    if (swarm.changesVoters) startVoterAdmin('voter-admin', address++, this.#cluster)
    this.tiers = swarm.tiering && new TierRun(swarm.tiering, TIERED_TOPICS, this.#cluster)
    this.backup = swarm.backup && new BackupRun(swarm.backup, this.#cluster, byCommittedLogs(this.#cluster))
    this.#cluster.clientAddresses = Array.from({ length: address - 100 }, (_, index) => 100 + index)
  }

  /** Starts a duplicate of a static member, as when a supervisor restarts a process that only appeared dead. */
  #doubleOf(member: GroupMember | undefined, address: number): GroupMember[] {
    return member === undefined ? [] : [new GroupMember('double', address, 'group', this.#cluster, member.client.name)]
  }

  #createTopics(): void {
    const { tiering, applications, streams } = this.#cluster.swarm
    const create = async (
      name: string,
      partitions: number,
      configs: Readonly<Record<string, string>>,
    ): Promise<void> => {
      const all = { ...configs, ...(TIERED_TOPICS.includes(name) && tierSettingsOf(tiering)) }
      while (!this.#cluster.isHealing && !(await this.#admin.createTopic(name, partitions, all)))
        await this.#admin.client.process.sleep(200)
    }
    void (async () => {
      await create(GROUP_TOPIC, 2, tiering === null ? {} : { 'retention.bytes': String(tiering.retentionBytes) })
      await create('t1', 1, {})
      if (this.#cluster.swarm.transactions !== null)
        for (const [name, partitions, configs] of transactionalTopics) await create(name, partitions, configs)
      if (applications !== null)
        for (const [name, partitions, configs] of applicationTopics(applications))
          await create(name, partitions, configs)
      if (streams !== null)
        for (const [name, partitions, configs] of STREAMS_TOPICS) await create(name, partitions, configs)
      // A limit small enough that a group's writes need several batches.
      const { consumerGroup, shareGroup } = this.#cluster.swarm
      const batches = consumerGroup === null && shareGroup === null ? {} : { 'max.message.bytes': '2000' }
      await create(GROUP_METADATA_TOPIC, 2, { 'cleanup.policy': 'compact', ...batches })
    })()
  }
}
