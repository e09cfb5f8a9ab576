/** Repeatedly reads the transactions' output with `isolation.level=read_committed`. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { FetchResponse, TopicPartition } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import { Client } from '../clients/client.ts'
import type { Cluster } from '../cluster.ts'
import type { ObservedReplica } from '../node/observed-logs.ts'
import { shadowBatchesOf } from '../node/shadow-log.ts'
import { outputs } from './transactional-load.ts'

const TIMEOUT_MS = 2_000
const READ_COMMITTED = 1

/** Runs until the simulation ends. */
export function startCommittedReader(name: string, address: number, cluster: Cluster): void {
  void new CommittedReader(name, address, cluster).loop()
}

class CommittedReader {
  readonly #client: Client
  readonly #positions = new Map<string, number>()

  constructor(name: string, address: number, cluster: Cluster) {
    this.#client = new Client(name, address, cluster)
  }

  async loop(): Promise<void> {
    const client = this.#client
    const observed = outputs.filter(({ topic }) => !client.cluster.isCleaned(topic))
    for (;;) {
      await client.pause(20 + 80 * client.random.unit())
      await this.#fetch(observed[client.random.below(observed.length)]!)
    }
  }

  async #fetch(topicPartition: TopicPartition): Promise<void> {
    const client = this.#client
    const { topic, partition } = topicPartition
    const info = await client.infoOf(topicPartition)
    if (info === null || info.leader === null) return client.stale(topicPartition)
    const name = `${topic}-${partition}`
    const fetchOffset = this.#positions.get(name) ?? 0
    const partitionAsked = {
      partition,
      currentLeaderEpoch: info.leaderEpoch,
      fetchOffset,
      lastFetchedEpoch: -1,
      logStartOffset: -1,
      partitionMaxBytes: 2_000,
    }
    const body = {
      replicaId: -1,
      maxWaitMs: 200,
      minBytes: 1,
      maxBytes: 100_000,
      isolationLevel: READ_COMMITTED,
      sessionId: 0,
      sessionEpoch: -1,
      forgottenTopicsData: [],
      rackId: '',
      topics: [{ topic, partitions: [partitionAsked] }],
    }
    let endedBefore: ReadonlySet<number> = new Set()
    const answer = await ask<FetchResponse>(
      client,
      info.leader,
      { apiKey: ApiKey.Fetch, apiVersion: 12, body },
      TIMEOUT_MS,
      {
        answering: (_answer, node) => {
          endedBefore = markedBefore(node.logs?.replica(topicPartition) ?? null)
        },
      },
    )
    const read = answer?.responses[0]?.partitions[0]
    if (read?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) this.#positions.set(name, Math.max(0, read.logStartOffset))
    if (read === undefined || read.errorCode !== ErrorCode.NONE) return client.stale(topicPartition)
    const { highWatermark, lastStableOffset, abortedTransactions, records } = read
    const batches = shadowBatchesOf(records ?? Buffer.alloc(0))
    const stable = { highWatermark, lastStableOffset, aborted: abortedTransactions ?? [], batches }
    const { retainedFrom } = client.cluster.replication.truth.of(info.topicId, topic, partition)
    client.cluster.transactions.read({ partition: name, fetchOffset, ...stable, endedBefore, retainedFrom })
    const end = (batches.at(-1)?.last ?? fetchOffset - 1) + 1
    this.#positions.set(name, client.random.unit() < 0.05 ? client.random.below(end + 1) : end)
  }
}

/**
 * Returns the producer IDs of the markers that were already in the log when the process started and that are not
 * committed yet.
 */
function markedBefore(replica: ObservedReplica | null): ReadonlySet<number> {
  if (replica === null) return new Set()
  const {
    shadow: { batches, foundEnd },
    log: { highWatermark },
  } = replica
  const markers = batches.filter(({ base, marker }) => marker !== undefined && base >= highWatermark && base < foundEnd)
  return new Set(markers.map(({ producerId }) => producerId))
}
