/** X1: a `read_committed` consumer that checks everything that a cluster serves. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { FetchResponse, ListOffsetsResponse, NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import { consumedRecords, plainRecordsOf, storedBatchesOf } from '../backup/record-history.ts'
import type { PlainRecord, StoredBatch } from '../backup/record-history.ts'
import { ask } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'
import { filesIn } from '../operator/disk-copies.ts'
import { Position } from '../tiering/tiered-cluster.ts'
import { identityOf } from './link-history.ts'
import type { PartitionId } from './link-history.ts'
import { COMPACTED_TOPIC } from './link-load.ts'
import type { Site } from './site.ts'

export interface Content {
  readonly records: readonly PlainRecord[]
  readonly startOffset: number
  readonly endOffset: number
  /** The leader epoch of the last batch, which a consumer commits with its offset. */
  readonly lastEpoch: number
}

const TIMEOUT_MS = 3_000

/** Reads from `from` or a later log start offset to the last stable offset, in one leader epoch. Null on any error. */
export async function readPartition(site: Site, client: Client, id: PartitionId, from = 0): Promise<Content | null> {
  const info = await client.infoOf(id)
  const content =
    info?.leader == null || info.topicId !== id.topicId
      ? null
      : await readFrom(site, client, { ...id, ...info, leader: info.leader }, from)
  if (content === null) client.stale(id)
  return content
}

async function readFrom(
  site: Site,
  client: Client,
  id: PartitionId & { readonly leader: NodeId; readonly leaderEpoch: number },
  from: number,
): Promise<Content | null> {
  const { topic: name, topicId, partition, leader, leaderEpoch: epoch } = id
  const query = {
    replicaId: -1,
    topics: [
      { name, partitions: [{ partitionIndex: partition, currentLeaderEpoch: epoch, timestamp: Position.earliest }] },
    ],
  }
  const listed = await ask<ListOffsetsResponse>(
    client,
    leader,
    { apiKey: ApiKey.ListOffsets, apiVersion: 7, body: query },
    TIMEOUT_MS,
  )
  const startOffset = listed?.topics[0]!.partitions[0]!.offset ?? -1
  if (startOffset < 0) return null
  const records: PlainRecord[] = []
  for (let fetchOffset = Math.max(from, startOffset), lastEpoch = -1; ;) {
    const partitions = [{ partition, fetchOffset, currentLeaderEpoch: epoch, partitionMaxBytes: 2 ** 20 }]
    const body = { maxWaitMs: 50, minBytes: 1, maxBytes: 2 ** 20, isolationLevel: 1, topics: [{ topicId, partitions }] }
    const response = await ask<FetchResponse>(
      client,
      leader,
      { apiKey: ApiKey.Fetch, apiVersion: 16, body },
      TIMEOUT_MS,
    )
    const fetched = response?.responses[0]?.partitions[0]
    if (fetched?.errorCode !== ErrorCode.NONE) return null
    const batches = storedBatchesOf(Buffer.from(fetched.records ?? []))
    judgeBatches(site, id, batches)
    for (const record of consumedRecords(batches, fetched.abortedTransactions, fetchOffset)) {
      judgeOutcome(site, id, record)
      site.history.owe(id, { ...record, epoch, cause: 'served' })
      records.push(record)
    }
    fetchOffset = Math.max(fetchOffset, (batches.at(-1)?.last ?? -1) + 1)
    lastEpoch = batches.at(-1)?.epoch ?? lastEpoch
    const end = fetched.lastStableOffset
    if (
      fetchOffset >= end ||
      isSkipped(site, id, fetchOffset, end) ||
      (batches.length === 0 && isGap(site, id, fetchOffset, end))
    )
      return { records, startOffset, endOffset: fetchOffset, lastEpoch }
  }
}

/** After `skip`, a tiered partition ends with offsets that have no records, until the next record arrives. */
function isSkipped({ history }: Site, id: PartitionId, start: number, end: number): boolean {
  const { tierGap } = history.of(id)
  return tierGap?.end === end && start >= tierGap.start
}

/** A copy can have the compacted records of a transaction without its marker. A gap can then end at the LSO. */
function isGap(site: Site, id: PartitionId & { readonly leader: NodeId }, start: number, end: number): boolean {
  const view = site.leaderView(id)
  if (id.topic !== COMPACTED_TOPIC || view?.lineage.access !== 'read-only') return false
  const batches = batchesIn(site.cluster.machine(id.leader).disk, view.log.directory)
  return batches.find(({ last }) => last >= start)?.base === end
}

export function batchesIn(disk: MemoryFileSystem, directory: string): StoredBatch[] {
  const segments = [...filesIn(disk, directory)].filter((path) => path.endsWith('.log')).toSorted()
  return segments.flatMap((path) => storedBatchesOf(Buffer.from(disk.peek(path))))
}

/** A cutover writes abort markers of its own. If one of them is wrong, X2, X4 or X5 misses the records. */
export function judgeBatches({ name, history, cluster }: Site, id: PartitionId, batches: readonly StoredBatch[]): void {
  const { committed } = history.of(id).lineage
  for (const batch of batches.filter(({ marker }) => marker !== 'abort'))
    for (const record of plainRecordsOf(batch))
      cluster.world.judge('X1 ServedWasCommitted', committed.has(identityOf(batch, record)), () => ({
        name,
        ...id,
        record,
      }))
}

function judgeOutcome({ name, history, cluster }: Site, id: PartitionId, record: PlainRecord): void {
  const { world } = cluster
  const holds =
    !history.unconfirmed.has(record.value) || world.exempts(history.of(id).lineage.exemptionAt(record.offset))
  world.judge('X1 AbortedIsNotServed', holds, () => ({ name, ...id, record }))
}
