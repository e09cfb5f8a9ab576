/** Builds requests for the replica managers of a test cluster and inspects their results. */
import { VirtualScheduler } from '@kavka/testkit'
import type { AppendRequest, AppendResult, FetchParameters, FetchPartition, FetchPartitionResult } from '../api.ts'
import { decodeBatches, encodeBatch } from './simulation/model-batch.ts'
import { TOPIC } from './simulation/model-controller.ts'
import { TestCluster } from './simulation/test-cluster.ts'
import type { TestClusterOptions } from './simulation/test-cluster.ts'

export const orders = { topic: TOPIC, partition: 0 }

export async function start(options: TestClusterOptions & { readonly holdsSyncs?: true }) {
  const scheduler = new VirtualScheduler()
  const cluster = await TestCluster.open(options, { scheduler })
  cluster.publish()
  await scheduler.advance(50)
  // The brokers have reported their log directories, which has changed the metadata.
  cluster.publish()
  if (options.holdsSyncs) cluster.holdSyncs()
  return { scheduler, cluster, leader: cluster.broker(1).manager, follower: cluster.brokers[1]?.manager }
}

export function produce(change: Partial<AppendRequest> = {}, value = 1, paddingBytes = 0): AppendRequest {
  const entries = [{ topicPartition: orders, topicId: null, records: encodeBatch(value, 1, paddingBytes) }]
  return { acks: -1, timeoutMs: 1000, origin: 'client', entries, ...change }
}

export function wanted(change: Partial<FetchPartition> = {}): FetchPartition {
  return {
    topicPartition: orders,
    topicId: null,
    fetchOffset: 0,
    bytesMax: 2 ** 20,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    ...change,
  }
}

export function fetchOf(
  change: Partial<FetchParameters> = {},
  partition: Partial<FetchPartition> = {},
): FetchParameters {
  return {
    isolation: 'read_uncommitted',
    followerReads: 'allowed',
    rack: '',
    bytesMin: 1,
    bytesMax: 2 ** 20,
    waitMsMax: 0,
    partitions: [wanted(partition)],
    ...change,
  }
}

/** Watches a promise without waiting for it. */
export function watch<T>(promise: Promise<T>): { value: T | null } {
  const seen: { value: T | null } = { value: null }
  void promise.then((value) => {
    seen.value = value
  })
  return seen
}

export const valuesOf = (result: FetchPartitionResult): number[] =>
  result.records.flatMap(decodeBatches).map(({ value }) => value)
export const codeOf = (seen: { value: readonly AppendResult[] | null }): number | null =>
  seen.value?.[0]?.errorCode ?? null
