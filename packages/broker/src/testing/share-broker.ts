/** A fake broker for share consumer tests. It leads two partitions with one record each. */
import { NO_LINEAGE } from '@kavka/controller'
import { silentLogger, sleep } from '@kavka/kernel'
import type { ShareFetchResponse } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { ConnectionEnd } from '@kavka/network'
import { batchOf, MemoryStateStore } from '@kavka/coordinator/testing'
import { ShareConsumption, ShareLosses } from '@kavka/coordinator'
import type { ShareSession } from '@kavka/coordinator'
import { shareFetchHandler } from '../handlers/share/share-fetch.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
export const KEY = { groupId: 'g', topicId: TOPIC_ID, partition: 0 } as never
export const OTHER_KEY = { groupId: 'g', topicId: TOPIC_ID, partition: 1 } as never
export const FETCH = {
  groupId: 'g',
  partitions: [KEY],
  bytesMin: 1,
  bytesMax: 1000,
  recordsMax: 10,
  rangeRecords: 10,
  unit: 'records',
  waitMsMax: 1000,
} as const
export const LOCK_MS = 30_000
/** The duration of a dead-letter write. */
export const DLQ_WRITE_MS = 100

export function topicWith(...partitions: readonly number[]): readonly object[] {
  return [
    {
      topicId: TOPIC_ID,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] })),
    },
  ]
}

/** Each function in `reads` completes one pending log read. */
export async function shareBroker({ hasBrokerDeliveryLimit = false } = {}) {
  const scheduler = new VirtualScheduler()
  const store = new MemoryStateStore()
  for (const key of [KEY, OTHER_KEY])
    await store.write(key, { stateEpoch: 0, leaderEpoch: 1, startOffset: 0, deliveryCompleteCount: 0, batches: [] })
  const reads: (() => void)[] = []
  const read = { kind: 'read', records: [batchOf('a')], sizeBytes: 70, nextOffset: 1 }
  const records = { startOffset: 0, read: () => new Promise((resolve) => reads.push(() => resolve(read))) }
  const view = {
    role: 'leader',
    lineage: NO_LINEAGE,
    leaderEpoch: 1,
    topicId: TOPIC_ID,
    topicPartition: { topic: 't', partition: 0 },
    highWatermark: 1,
    log: { logEndOffset: 1, lastStableOffset: 1 },
    records,
  }
  const defaults = {
    groupShareDeliveryCountLimit: 5,
    groupShareMinDeliveryCountLimit: 2,
    groupShareMaxDeliveryCountLimit: 10,
    groupSharePartitionMaxRecordLocks: 100,
    groupShareRecordLockDurationMs: LOCK_MS,
  }
  const configs = new Map<string, ReadonlyMap<string, string>>()
  const image = {
    features: new Map([['share.version', 1]]),
    brokers: new Map(),
    configs,
    topics: { byId: new Map([[TOPIC_ID, { name: 't', partitions: [{}, {}] }]]) },
  } as never
  const watches = new Set<{ partitionChanged(): void }>()
  const watch = (_partition: unknown, one: { partitionChanged(): void }) => {
    watches.add(one)
    return () => watches.delete(one)
  }
  /** Records the offsets that were dead-lettered. */
  const letters = { areWanted: false, offsets: [] as number[] }
  const deadLetters = {
    areWanted: () => letters.areWanted,
    blockageOf: () => undefined,
    copy: async (_key: unknown, ranges: readonly { readonly firstOffset: number }[]) => {
      await sleep(scheduler, DLQ_WRITE_MS)
      letters.offsets.push(...ranges.map(({ firstOffset }) => firstOffset))
      return true
    },
  }
  const losses = new ShareLosses(silentLogger, () => image)
  const consumption = new ShareConsumption(
    { sessionsMax: 10, parkedMax: 10 },
    {
      store,
      scheduler,
      deadLetters,
      losses,
      hasBrokerDeliveryLimit,
      defaults: () => defaults as never,
      replicas: { partition: () => view, watch } as never,
      image: () => image,
    },
  )
  const join = (memberId: string): ShareSession => {
    const opened = consumption.sessions.fetch({
      groupId: 'g',
      memberId,
      epoch: 0,
      added: [],
      forgotten: [],
      hasAcknowledgments: false,
    })
    if (!opened.ok) throw new Error(`refused: ${opened.error}`)
    return opened.value
  }
  /** Fetches from the first partition and returns the acquired records. */
  const take = async (memberId: string) => {
    const fetched = consumption.fetch({ ...FETCH, memberId })
    await scheduler.advance(10)
    reads.shift()?.()
    await scheduler.advance(FETCH.waitMsMax)
    // A backoff can end while the fetch waits.
    reads.shift()?.()
    await scheduler.advance(0)
    return (await fetched).flatMap(({ acquired }) => acquired)
  }
  /** Sends a ShareFetch request through its handler. */
  const ask = (request: object, connectionEnd = new ConnectionEnd()): Promise<ShareFetchResponse> => {
    const limits = { maxWaitMs: 1000, minBytes: 1, maxBytes: 1000, maxRecords: 10, batchSize: 10, shareAcquireMode: 0 }
    const all = {
      groupId: 'g',
      memberId: 'ann',
      shareSessionEpoch: 0,
      isRenewAck: false,
      forgottenTopicsData: [],
      topics: [],
      ...limits,
      ...request,
    }
    const services = {
      image: () => image,
      shareConsumption: consumption,
      scheduler,
      topicMeters: { of: () => {}, countFetched: () => {} },
    }
    const answer = shareFetchHandler.handle(
      all as never,
      { listener: 'L', connectionEnd } as never,
      services as never,
      () => true,
    )
    return Promise.resolve(answer).then((result) => (result as { readonly body: unknown }).body as ShareFetchResponse)
  }
  /** The first fetch of a member. */
  const begin = (connectionEnd: ConnectionEnd, memberId = 'ann'): Promise<ShareFetchResponse> =>
    ask({ memberId, topics: topicWith(0) }, connectionEnd)
  /** Simulates a leadership change of the partitions. */
  const become = (state: { readonly role?: string; readonly leaderEpoch?: number }): void => {
    Object.assign(view, state)
    for (const one of watches) one.partitionChanged()
  }
  return {
    scheduler,
    store,
    reads,
    view,
    consumption,
    configs,
    defaults,
    letters,
    losses,
    join,
    take,
    ask,
    begin,
    become,
  }
}
