import { setTimeout as sleep } from 'node:timers/promises'
import { describeQuorum, KafkaClient } from '@kavka/client'
import type { MetadataResponse } from '@kavka/protocol'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import type { ComparedCluster } from '../compare/clusters/compared-cluster.ts'

const POLL_MS = 500

export interface Disruptions {
  readonly demotions: number
  /** Of partition leaders and of the active controller. */
  readonly elections: number
  readonly isrChanges: number
}

/** Polls the metadata of one topic, to find its leaders and to count its changes. */
export class ClusterWatch {
  readonly #cluster: ComparedCluster
  readonly #partitions = new Map<number, { host: string; port: number; leaderId: number; isr: string }>()
  #leaderChanges = 0
  #isrChanges = 0
  #isStopped = false

  private constructor(cluster: ComparedCluster) {
    this.#cluster = cluster
  }

  static async start(cluster: ComparedCluster, client: ClusterClient, topic: string): Promise<ClusterWatch> {
    const watch = new ClusterWatch(cluster)
    watch.#update(await client.metadata([topic]))
    void watch.#poll(client, topic)
    return watch
  }

  /** Returns the last known leader. */
  leaderOf(partition: number): { readonly host: string; readonly port: number } {
    return this.#partitions.get(partition)!
  }

  /** Returns cumulative counters. */
  async disruptions(): Promise<Disruptions> {
    const cluster = this.#cluster
    const admin = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
    const { leaderEpoch } = await describeQuorum(admin).finally(() => admin.close())
    const lines = cluster.nodeIds.flatMap((nodeId) => cluster.log(nodeId).split('\n'))
    return {
      demotions: lines.filter((line) => line.includes('broker-degraded') && /isDemoted\W+true/.test(line)).length,
      elections: this.#leaderChanges + leaderEpoch,
      isrChanges: this.#isrChanges,
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  async #poll(client: ClusterClient, topic: string): Promise<void> {
    for (; !this.#isStopped; await sleep(POLL_MS)) {
      const metadata = await client.metadata([topic]).catch(() => null)
      if (metadata !== null) this.#update(metadata)
    }
  }

  #update({ brokers, topics }: MetadataResponse): void {
    for (const { partitionIndex, leaderId, isrNodes } of topics[0]!.partitions) {
      const before = this.#partitions.get(partitionIndex)
      const { host, port } = brokers.find(({ nodeId }) => nodeId === leaderId) ?? before!
      const isr = isrNodes.toSorted((one, other) => one - other).join()
      this.#partitions.set(partitionIndex, { host, port, leaderId, isr })
      if (before === undefined) continue
      if (leaderId >= 0 && leaderId !== before.leaderId) this.#leaderChanges++
      if (isr !== before.isr) this.#isrChanges++
    }
  }
}
