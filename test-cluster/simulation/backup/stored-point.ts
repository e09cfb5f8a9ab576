/** Reads a restore point by the documented layout. It shares no code with the backup, which it checks. */
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { MemoryObjectStore } from '@kavka/testkit'
import { attemptNameOf, contentOf, readManifest, tierPrefixOf } from '../tiering/stored-tier.ts'
import type { ManifestName } from '../tiering/stored-tier.ts'
import { committedRecords, liveRecords, storedBatchesOf, withOutcomes } from './record-history.ts'
import type { StoredBatch } from './record-history.ts'

export const BACKUPS = 'v1/kavka.backups/'
export const SUMMARIES = `${BACKUPS}points/`

export interface Summary {
  readonly clusterId: string
  readonly backupId: string
  readonly sequence: number
  readonly attempt: string
  readonly timeMs: number
}

interface StalePartition {
  readonly topic: string
  readonly partition: number
  readonly cause: string
  readonly timeMs: number
}

interface Bounds {
  readonly topicId: Uuid
  readonly partition: number
  readonly startOffset: number
  readonly endOffset: number
}

/** It includes the tiered records. */
export interface PointLog extends Bounds {
  readonly topic: string
  readonly isCompacted: boolean
  /** The point says that it has an earlier state of the partition. */
  readonly isCarried: boolean
  readonly batches: readonly StoredBatch[]
}

export interface StoredPoint extends Summary {
  readonly logs: readonly PointLog[]
  /** The partitions for which the point announces that transactions can be incomplete. */
  readonly stalePartitions: readonly StalePartition[]
  /** Every object that the point leads to, whether it exists or not. */
  readonly keys: ReadonlySet<string>
}

/** True once a fault may have destroyed a transaction marker of the partition on all replicas. */
export type MayLoseMarkers = (topicId: Uuid, partition: number) => boolean

interface Content {
  readonly stalePartitions?: readonly StalePartition[]
  readonly topics: readonly {
    readonly name: string
    readonly topicId: Uuid
    readonly configs: readonly { readonly name: string; readonly value: string }[]
    readonly tierOrigins: readonly { readonly prefix: string }[]
  }[]
  readonly logs: readonly (Bounds &
    ManifestName & {
      readonly tier: (ManifestName & { readonly tierId: string; readonly startOffset: number }) | null
    })[]
}

export function readPoint(bucket: MemoryObjectStore, summary: Summary, mayLoseMarkers: MayLoseMarkers): StoredPoint {
  const prefix = `${BACKUPS}data/${summary.backupId}/`
  const pointKey = `${prefix}${attemptNameOf({ manifestVersion: summary.sequence, manifestAttempt: summary.attempt })}point.json`
  const content = contentOf<Content>(bucket, pointKey) ?? { topics: [], logs: [] }
  const { stalePartitions = [] } = content
  const keys = new Set([pointKey])
  const read = (
    manifest: ManifestName,
    keyOf: (name: string) => string,
    tier?: { readonly mayLackMarkers: boolean },
  ): StoredBatch[] => {
    const stored = readManifest(bucket, manifest, keyOf)
    for (const key of stored.keys) keys.add(key)
    const chunks = stored.chunks.map(({ key }) => storedBatchesOf(bucket.peek(key) ?? Buffer.alloc(0)))
    if (tier === undefined) return chunks.flat()
    const batches = tier.mayLackMarkers ? chunks.flatMap(flagUnfinished) : chunks.flat()
    return withTieredOutcomes(batches, bucket, stored.keys)
  }
  const logs = content.logs.map(({ tier, ...log }): PointLog => {
    const { topicId, partition, endOffset } = log
    const { name: topic, configs, tierOrigins } = content.topics.find((one) => one.topicId === topicId)!
    const tierKeyOf = (name: string): string => {
      const prefixes = [tierPrefixOf(summary.clusterId, tier!.tierId), ...tierOrigins.map((one) => one.prefix)]
      const places = prefixes.map((one) => `${one}${partition}/${name}`)
      return places.find((key) => bucket.peek(key) !== undefined) ?? places[0]!
    }
    const startOffset = Math.min(log.startOffset, tier?.startOffset ?? Infinity)
    const tiered =
      startOffset < log.startOffset
        ? read(tier!, tierKeyOf, { mayLackMarkers: mayLoseMarkers(topicId, partition) })
        : []
    const own = read(log, (name) => prefix + name.replace('/', `/${topicId}-${partition}/`))
    const batches = [
      ...tiered.filter(({ last }) => last >= startOffset),
      ...own.filter(({ last }) => last >= log.startOffset),
    ]
    const isCompacted = configs.some(({ name, value }) => name === 'cleanup.policy' && value.includes('compact'))
    const isCarried = stalePartitions.some(
      (one) => one.topic === topic && one.partition === partition && one.cause !== 'markers',
    )
    return { topic, topicId, partition, startOffset, endOffset, isCompacted, isCarried, batches }
  })
  return { ...summary, logs, stalePartitions, keys }
}

/** A marker can be lost only if it was not uploaded together with its records. */
function flagUnfinished(chunk: readonly StoredBatch[]): StoredBatch[] {
  const open = new Set(withOutcomes(chunk).flatMap(([batch, outcome]) => (outcome === 'open' ? [batch] : [])))
  return chunk.map((batch) => (open.has(batch) ? { ...batch, mayLackMarker: true } : batch))
}

function withTieredOutcomes(batches: StoredBatch[], bucket: MemoryObjectStore, keys: Iterable<string>): StoredBatch[] {
  const aborted = [...keys]
    .filter((key) => key.endsWith('.aborted.json'))
    .flatMap((key) => contentOf<{ aborted: [number, number, number][] }>(bucket, key)?.aborted ?? [])
  const isAborted = ({ producerId, base }: StoredBatch): boolean =>
    aborted.some(([id, first, marker]) => id === producerId && first <= base && base <= marker)
  return batches.map((one) =>
    one.isTransactional ? { ...one, tieredOutcome: isAborted(one) ? 'abort' : 'commit' } : one,
  )
}

export interface GroupOffset {
  readonly group: string
  readonly log: PointLog
  readonly offset: number
}

/** Decodes Kafka's OffsetCommitKey and OffsetCommitValue. It omits the offsets of deleted topics. */
export function groupOffsetsOf({ logs }: StoredPoint): GroupOffset[] {
  const records = logs.flatMap((log) => (log.topic === GROUP_METADATA_TOPIC ? liveRecords(committedRecords(log)) : []))
  return records.flatMap((record) => {
    const [key, value] = [Buffer.from(record.key!, 'latin1'), Buffer.from(record.value!, 'latin1')]
    if (key.readInt16BE(0) !== 1) return []
    const groupEnd = 4 + key.readInt16BE(2)
    const topic = key.toString('utf8', groupEnd + 2, key.length - 4)
    const log = logs.find((one) => one.topic === topic && one.partition === key.readInt32BE(key.length - 4))
    if (log === undefined || !value.includes(Buffer.from(log.topicId, 'base64url'))) return []
    return [{ group: key.toString('utf8', 4, groupEnd), log, offset: Number(value.readBigInt64BE(2)) }]
  })
}
