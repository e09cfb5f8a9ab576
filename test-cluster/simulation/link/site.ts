/** One of the two clusters of a link run, with its faults and the clients of its operator. */
import type { LinkedTopic } from '@kavka/controller'
import type { TopicPartition } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { Admin } from '../clients/admin.ts'
import { Client } from '../clients/client.ts'
import type { Cluster } from '../cluster.ts'
import { FaultInjector } from '../faults/fault-injector.ts'
import { indexIntervalBytesOf } from '../node/node-configuration.ts'
import { Commands } from '../operator/commands.ts'
import { operatorSettingsOf } from '../operator/operator-settings.ts'
import { remoteAddressOf } from '../world/sockets.ts'
import { LinkAccess } from './link-access.ts'
import type { LinkHistory, PartitionId } from './link-history.ts'
import { AUTHORIZER, LINKED_TOPICS } from './link-load.ts'

const POLL_MS = 200

export class Site {
  readonly name: string
  readonly cluster: Cluster
  readonly history: LinkHistory
  readonly injector: FaultInjector
  readonly client: Client
  readonly commands: Commands
  readonly access = new LinkAccess(this)
  /** The producers wait while this set has an entry. */
  readonly writeStops = new Set<'settle' | 'promote' | 'idle'>()
  /** True from the moment when the operator prepares a link to this cluster until its cutover. */
  isStandby = false
  #nextAddress = 101

  constructor(name: string, cluster: Cluster, history: LinkHistory) {
    this.name = name
    this.cluster = cluster
    this.history = history
    const { swarm, nodeIds, staticVoterIds } = cluster
    const properties = {
      ...swarm.link!.properties,
      ...(swarm.link!.hasAcls && AUTHORIZER),
      ...(swarm.link!.hasShareGroup && {
        'share.coordinator.state.topic.num.partitions': '1',
        'share.coordinator.state.topic.replication.factor': String(nodeIds.length),
        'share.coordinator.state.topic.min.isr': nodeIds.length < 3 ? '1' : '2',
      }),
      'min.insync.replicas': String(swarm.minIsr),
      'log.index.interval.bytes': String(indexIntervalBytesOf(swarm)),
    }
    const load = { ...swarm, dataDirectories: ['/data'], metadataDirectory: '/metadata', properties }
    const quorum = { key: 'controller.quorum.voters', ids: staticVoterIds } as const
    for (const id of nodeIds) {
      const settings = operatorSettingsOf(id, quorum, load, cluster)
      // The controllers may be down for any length of time.
      const config = { ...settings.config, initialBrokerRegistrationTimeoutMs: 10 ** 9 }
      cluster.machine(id).settings = { ...settings, config }
    }
    cluster.onCleanedLog = (nodeId, log) => history.watch(cluster, nodeId, log)
    cluster.clientAddresses = [1, 2, 3].map(remoteAddressOf)
    this.injector = new FaultInjector(cluster, new Admin(`${name}-admin`, 100, cluster), {
      inside: new Admin(`${name}-inside`, 98, cluster, 'one-node'),
      outside: new Admin(`${name}-outside`, 99, cluster, 'one-node'),
    })
    this.client = this.newClient('operator')
    this.commands = new Commands(this.client.address, this.client.process, cluster)
  }

  newClient(role: string): Client {
    this.cluster.clientAddresses = [...this.cluster.clientAddresses, this.#nextAddress]
    return new Client(`${this.name}-${role}`, this.#nextAddress++, this.cluster)
  }

  /** The partitions of the workload. */
  get partitions(): PartitionId[] {
    return LINKED_TOPICS.flatMap((topic) => {
      const found = this.cluster.image.topics.byName.get(topic)
      return found?.partitions.map(({ partition }) => ({ topic, partition, topicId: found.id })) ?? []
    })
  }

  get linkedTopics(): LinkedTopic[] {
    return [...this.cluster.image.links.topics.values()].filter(({ state }) => state === 'linked')
  }

  leaderView(id: TopicPartition): PartitionView | null {
    const leader = this.cluster.image.topics.byName.get(id.topic)?.partitions[id.partition]?.leader ?? null
    return leader === null ? null : (this.cluster.node(leader)?.replicas?.partition(id) ?? null)
  }

  sleep(delayMs: number): Promise<void> {
    return this.client.process.sleep(delayMs)
  }

  /** Resolves to false on timeout. */
  async until(holds: () => boolean | Promise<boolean>, timeoutMs: number): Promise<boolean> {
    const { world } = this.cluster
    for (const untilMs = world.nowMs + timeoutMs; !(await holds()); await this.sleep(POLL_MS))
      if (world.nowMs >= untilMs) return false
    return true
  }
}
