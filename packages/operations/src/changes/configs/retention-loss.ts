/** The records that a change of retention or of the cleanup policy erases. */
import { describeLogDirs, nullIfFailed } from '@kavka/client'
import type { KafkaClient, TopicView } from '@kavka/client'
import { formatBytes, formatDuration } from '@kavka/kernel'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Effect } from '../plan.ts'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { countRecords, isComplete, recordsText, totalRecords } from '../topics/record-counts.ts'
import type { PartitionCount } from '../topics/record-counts.ts'
import type { Erasure } from '../topics/unread-records.ts'
import { valueAfter } from './setting-changes.ts'
import type { Setting } from './setting-changes.ts'

/** Each topic setting with the dynamic broker setting that supplies its default. */
export const RETENTION_KEYS = {
  'retention.ms': 'log.retention.ms',
  'retention.bytes': 'log.retention.bytes',
  'cleanup.policy': 'log.cleanup.policy',
} as const

export const TIERING_KEY = 'remote.storage.enable'

/** The limits of a topic that a change makes stricter. */
export interface Tightening {
  readonly topic: string
  readonly retentionMs: number | null
  readonly retentionBytes: number | null
  readonly startsCompaction: boolean
  /** `retention.bytes` then covers the bucket too, so the size on disk says nothing. */
  readonly isTiered: boolean
}

export interface RetentionLoss extends Tightening {
  /** Empty if the principal may not describe the topic. `sizeBytes` is that of the leader's replica. */
  readonly counts: readonly (PartitionCount & { readonly sizeBytes: number | null })[]
}

/** `changes` has topic keys. Without `settings`, every limit that it sets may be stricter. */
export function tighteningOf(
  topic: string,
  settings: readonly Setting[] | null,
  source: number,
  changes: Readonly<Record<string, string | null | undefined>>,
): Tightening | null {
  const valuesOf = (key: keyof typeof RETENTION_KEYS) => {
    const setting = settings?.find(({ name }) => name === key)
    const before = setting?.value ?? null
    return [before, changes[key] === undefined ? before : valueAfter(setting, source, changes[key])] as const
  }
  const [policyBefore, policyAfter] = valuesOf('cleanup.policy').map((text) =>
    (text ?? 'delete').split(',').map((one) => one.trim()),
  ) as [string[], string[]]
  const stricter = (key: keyof typeof RETENTION_KEYS): number | null => {
    const [before, after] = valuesOf(key).map(limitOf) as [number, number]
    return policyAfter.includes('delete') && after < (policyBefore.includes('delete') ? before : Infinity)
      ? after
      : null
  }
  const [retentionMs, retentionBytes] = [stricter('retention.ms'), stricter('retention.bytes')]
  const startsCompaction = policyAfter.includes('compact') && !policyBefore.includes('compact')
  if (retentionMs === null && retentionBytes === null && !startsCompaction) return null
  const isTiered = settings?.some(({ name, value }) => name === TIERING_KEY && value === 'true') ?? true
  return { topic, retentionMs, retentionBytes, startsCompaction, isTiered }
}

function limitOf(text: string | null): number {
  return text !== null && /^\s*\+?\d+\s*$/.test(text) ? Number(text) : Infinity
}

export async function readLosses(
  client: KafkaClient,
  tightenings: readonly Tightening[],
): Promise<readonly RetentionLoss[]> {
  const viewsOf = (some: readonly Tightening[]) => some.flatMap(({ topic }) => client.cluster.topic(topic) ?? [])
  const nowMs = Math.floor(client.scheduler.wallMs())
  const cutoffs = tightenings.flatMap(({ topic, retentionMs }) =>
    retentionMs === null ? [] : [[topic, Math.max(0, nowMs - retentionMs)] as const],
  )
  const [counts, sizes] = await Promise.all([
    countRecords(client, viewsOf(tightenings), new Map(cutoffs)),
    leaderSizes(client, viewsOf(tightenings.filter((one) => one.retentionBytes !== null && !one.isTiered))),
  ])
  const sized = counts.map((count) => ({ ...count, sizeBytes: sizes.get(`${count.topic} ${count.partition}`) ?? null }))
  const byTopic = Map.groupBy(sized, ({ topic }) => topic)
  return tightenings.map((tightening) => ({ ...tightening, counts: byTopic.get(tightening.topic) ?? [] }))
}

async function leaderSizes(client: KafkaClient, topics: readonly TopicView[]): Promise<ReadonlyMap<string, number>> {
  const partitions = topics.flatMap(({ name, partitions: all }) =>
    all
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partition, leaderId }) => ({ topic: name, partition, leaderId })),
  )
  const responses = await Promise.all(
    Array.from(
      Map.groupBy(partitions, ({ leaderId }) => leaderId),
      ([leader, led]) => describeLogDirs(client, leader, led, READ_TIMEOUT).catch(nullIfFailed),
    ),
  )
  const replicas = responses.flatMap((directories) => directories ?? []).flatMap((directory) => directory.replicas)
  return new Map(
    replicas.filter((one) => !one.isFutureKey).map((one) => [`${one.topic} ${one.partition}`, one.partitionSize]),
  )
}

/** Topics that get the same limit share one effect, because a cluster-wide default can apply to thousands. */
export function lossEffects(losses: readonly RetentionLoss[]): readonly Effect[] {
  const byLimits = Map.groupBy(
    losses.filter(({ retentionMs, retentionBytes }) => retentionMs !== null || retentionBytes !== null),
    limitsText,
  )
  const compacted = losses.filter(({ startsCompaction }) => startsCompaction)
  const text = `Compaction erases all but the latest record of each key in ${namesText(compacted)}, out of ${recordsText(compacted.flatMap(({ counts }) => counts))}. Records without a key are rejected from now on.`
  return [
    ...Array.from(byLimits, ([limits, some]) => retentionEffect(limits, some)),
    ...(compacted.length === 0 ? [] : [{ kind: 'erases', text } as const]),
  ]
}

function limitsText({ retentionMs, retentionBytes }: Tightening): string {
  const age = retentionMs === null ? [] : [`older than ${formatDuration(retentionMs)}`]
  const size = retentionBytes === null ? [] : [`beyond ${formatBytes(retentionBytes)} per partition`]
  return [...age, ...size].join(' or ')
}

function retentionEffect(limits: string, losses: readonly RetentionLoss[]): Effect {
  const start = `Retention erases the records of ${namesText(losses)} that are ${limits}`
  const counts = losses.flatMap((loss) => loss.counts)
  if (losses.some((loss) => loss.counts.length === 0) || !isComplete(counts))
    return { kind: 'erases', text: `${start}. Their number is unknown.` }
  const count = erasuresOf(losses).reduce((sum, { erased }) => sum + erased, 0)
  const amount = `${count === 0 ? 'none' : `up to ${count}`} of ${counted(totalRecords(counts), 'record')}`
  return { kind: 'erases', text: `${start}: ${amount} now. The trash does not keep them.`, count }
}

/** Upper bounds. Omits the partitions that could not be counted. */
export function erasuresOf(losses: readonly RetentionLoss[]): readonly Erasure[] {
  return losses.flatMap(({ counts, retentionBytes }) =>
    counts.flatMap(({ topic, partition, records, older, sizeBytes, log }) => {
      if (records === null || log === undefined) return []
      const keptShare = retentionBytes === null ? 1 : sizeBytes === null ? 0 : retentionBytes / Math.max(1, sizeBytes)
      return [{ topic, partition, ...log, erased: Math.max(older, Math.ceil(records * (1 - keptShare))) }]
    }),
  )
}

function namesText(losses: readonly Tightening[]): string {
  const names = losses.map(({ topic }) => topic)
  return names.length === 1 ? `topic ${names[0]}` : `${names.length} topics (${enumerated(names)})`
}
