/** The checks of two healed clusters whose producers wait. */
import { readOnlyReason } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { liveRecords } from '../backup/record-history.ts'
import type { PlainRecord } from '../backup/record-history.ts'
import type { ExemptionName } from '../invariants/exemptions.ts'
import type { PredicateName } from '../invariants/predicates.ts'
import { unhealthy } from '../invariants/cluster-health.ts'
import { textOf } from '../invariants/storage/cleaned-logs.ts'
import { latestIn } from '../invariants/storage/latest-records.ts'
import { filesIn, isDiscarded } from '../operator/disk-copies.ts'
import type { OwedRecord, PartitionId } from './link-history.ts'
import { COMPACTED_TOPIC, EXPIRING_TOPIC } from './link-load.ts'
import { batchesIn, judgeBatches, readPartition } from './link-reader.ts'
import type { Content } from './link-reader.ts'
import type { Site } from './site.ts'

export const SETTLE_MS_MAX = 90_000

type Problem = string | null | undefined

export async function eventually(
  site: Site,
  name: PredicateName,
  find: () => Problem | Promise<Problem>,
): Promise<void> {
  let problem: Problem
  const holds = await site.until(async () => (problem = await find()) == null, SETTLE_MS_MAX)
  site.cluster.world.judge(name, holds, { site: site.name, problem })
}

/** Waits until every cutover and every transaction of a writable partition has ended. */
export async function untilQuiet(site: Site): Promise<void> {
  const { cluster, history } = site
  await eventually(site, 'L1 ClusterHeals', () => unhealthy(cluster))
  const isUnfinished = (id: PartitionId): boolean => {
    if (site.linkedTopics.some(({ topicId }) => topicId === id.topicId)) return false
    if (readOnlyReason(cluster.image.links, id.topicId) !== null) return true
    const log = site.leaderView(id)?.log
    if (log === undefined) return true
    // An unclean election can lose the marker of a local transaction, but none of the source's may stay open.
    const cutoverEnd = Math.max(0, site.leaderView(id)!.lineage.cutoverOffset)
    return log.lastStableOffset < (history.of(id).lineage.hadUncleanElection ? cutoverEnd : log.logEndOffset)
  }
  await eventually(
    site,
    'X5 CutoverCompletes',
    () => unhealthy(cluster) ?? JSON.stringify(site.partitions.find(isUnfinished)),
  )
}

/** X2. Returns the partitions that are not stopped, each with its source. */
export async function judgeCopies(target: Site, source: Site): Promise<(readonly [PartitionId, PartitionId])[]> {
  const { cluster, history } = target
  const pairs = () => target.linkedTopics.flatMap(copyingPairs)
  const isAbsent = ({ topic, topicId, partition }: PartitionId): boolean =>
    !cluster.image.topics.byName.has(topic) ||
    target.linkedTopics.some((one) => one.sourceTopicId === topicId && !one.partitions.has(partition))
  const isBehind = ([copy, origin]: readonly [PartitionId, PartitionId]): boolean => {
    const view = source.leaderView(origin)
    return view?.topicId !== origin.topicId || view.highWatermark !== target.leaderView(copy)?.highWatermark
  }
  await eventually(target, 'X2 CopyCatchesUp', () =>
    JSON.stringify(source.partitions.find(isAbsent) ?? pairs().find(isBehind)),
  )
  for (const [copy, origin] of pairs()) {
    // A partition whose end happens to equal the source's may not have noticed its stop yet.
    await eventually(target, 'X2 CopyEqualsSource', async () => {
      const isStopped = pairs().every(
        ([{ topicId, partition }]) => topicId !== copy.topicId || partition !== copy.partition,
      )
      if (isStopped) return null
      const [ours, theirs] = await Promise.all([contentOf(target, copy), contentOf(source, origin)])
      const { trimmedOffset, skippedEnd } = history.of(copy).lineage
      const difference = differenceOf(copy, ours, theirs, trimmedOffset)
      if (difference === null || skippedEnd === 0) return difference
      const afterSkip = (content: Content): Content => ({ ...content, startOffset: skippedEnd })
      const isHanging = Math.min(ours.endOffset, theirs.endOffset) < skippedEnd
      const later = isHanging ? null : differenceOf(copy, afterSkip(ours), afterSkip(theirs), skippedEnd)
      if (later === null) cluster.world.exempts('link: offset before a skip')
      return later
    })
  }
  return pairs()
}

function copyingPairs({ name: topic, topicId, sourceTopicId, partitions }: LinkedTopic) {
  return [...partitions.values()]
    .filter(({ state }) => state !== 'stopped')
    .map(
      ({ partition }) =>
        [
          { topic, partition, topicId },
          { topic, partition, topicId: sourceTopicId },
        ] as const,
    )
}

function differenceOf(
  { topic, partition }: PartitionId,
  ours: Content,
  theirs: Content,
  trimmedOffset: number,
): Problem {
  const start = Math.max(ours.startOffset, theirs.startOffset)
  // Each cluster applies the retention itself. After a reversal, either may have been trimmed.
  if (topic !== EXPIRING_TOPIC && (ours.startOffset < theirs.startOffset || start > trimmedOffset))
    return `${topic}-${partition} starts at ${ours.startOffset}, and its source at ${theirs.startOffset}`
  const textsOf = ({ records }: Content): string[] =>
    (topic === COMPACTED_TOPIC ? liveRecords(records) : records)
      .filter(({ offset }) => offset >= start)
      .map(({ offset, key, value }) => `${offset} ${key} ${value}`)
  const [found, expected] = [textsOf(ours), textsOf(theirs)]
  if (found.join() === expected.join()) return null
  return `${topic}-${partition} lacks ${expected.find((one) => !found.includes(one))} and has ${found.find((one) => !expected.includes(one))}`
}

async function contentOf(site: Site, id: PartitionId): Promise<Content> {
  let content: Content | null = null
  await eventually(site, 'L1 ClusterHeals', async () => {
    const isCurrent = site.leaderView(id)?.knowsCommitted === true
    content = isCurrent ? await readPartition(site, site.client, id) : null
    return content === null ? `${id.topic}-${id.partition} cannot be read` : null
  })
  return content ?? { records: [], startOffset: 0, endOffset: 0, lastEpoch: -1 }
}

/** X4, X5 and X7: the partition has each record that the cluster has acknowledged, served or promoted. */
export async function judgeOwed(site: Site, id: PartitionId): Promise<void> {
  const { world } = site.cluster
  const { owed, lineage, rewinds } = site.history.of(id)
  const wanted = [...owed.values()]
  // The producer's next marker can end a hanging transaction during the read.
  const wasHanging = mayHang(site, id)
  const { records, startOffset, endOffset } = await contentOf(site, id)
  const twice = records.find(
    ({ value, offset }) =>
      value !== null &&
      records.some((later) => later.value === value && later.offset > offset) &&
      !world.exempts(lineage.electionExemptionAt(offset)),
  )
  const exemptionOf = ({ key, offset }: PlainRecord): ExemptionName | null => {
    // The cleaner may have removed the record in favor of a later one, which is then lost or unreadable.
    const later =
      id.topic === COMPACTED_TOPIC ? lineage.written.filter((one) => one.key === key && one.offset > offset) : []
    const offsets = [offset, ...later.map((one) => one.offset)]
    const own = offsets.map((one) => lineage.exemptionAt(one)).find((name) => name !== null)
    const isHidden = Math.max(...offsets) >= endOffset && (wasHanging || mayHang(site, id))
    return own ?? (isHidden ? 'link: behind a hanging transaction' : null)
  }
  world.judge('X5 RecordIsStoredOnce', twice === undefined, { site: site.name, ...id, twice })
  const isReplaced = ({ key, offset }: PlainRecord): boolean =>
    id.topic === COMPACTED_TOPIC &&
    ((lineage.tombstones.get(key) ?? -1) >= offset || records.some((one) => one.key === key && one.offset > offset))
  const firstOffset = id.topic === EXPIRING_TOPIC ? startOffset : Math.min(startOffset, lineage.trimmedOffset)
  const diverged: OwedRecord[] = []
  for (const record of wanted) {
    // After a rewind, the source decides the outcomes of the remaining transactions.
    const rewind = rewinds.find(({ epoch }) => epoch > record.epoch)
    if (rewind !== undefined && record.offset >= Math.max(rewind.offset, lineage.trimmedOffset)) diverged.push(record)
    if (rewind !== undefined || record.offset < firstOffset) continue
    const isKept = records.some(({ offset, value }) => offset === record.offset && value === record.value)
    const name = record.cause === 'promoted' ? 'X4 PromotionLosesNothing' : 'X5 RecordIsStoredOnce'
    world.judge(name, isKept || isReplaced(record) || world.exempts(exemptionOf(record)), () => ({
      site: site.name,
      ...id,
      record,
      startOffset,
    }))
  }
  if (id.topic !== COMPACTED_TOPIC && diverged.length > 0) judgeSetAside(site, id, diverged)
}

function mayHang(site: Site, id: PartitionId): boolean {
  const { hadUncleanElection, skippedEnd } = site.history.of(id).lineage
  const log = site.leaderView(id)?.log
  return (hadUncleanElection || skippedEnd > 0) && log !== undefined && log.lastStableOffset < log.logEndOffset
}

function judgeSetAside({ cluster, name, history }: Site, id: PartitionId, diverged: readonly OwedRecord[]): void {
  const isDamaged = cluster.nodeIds.some((nodeId) => cluster.replication.disks.wasEverDamaged(nodeId))
  const { lineage } = history.of(id)
  const files = cluster.nodeIds.flatMap((nodeId) => {
    const { disk } = cluster.machine(nodeId)
    return [...filesIn(disk)]
      .filter((path) => path.includes(id.topic) && !isDiscarded(path))
      .map((path) => disk.peek(path))
  })
  for (const record of diverged)
    cluster.world.judge(
      'X7 DivergedIsSetAside',
      files.some((bytes) => bytes.includes(record.value!)) ||
        cluster.world.exempts(
          lineage.electionExemptionAt(record.offset) ?? (isDamaged ? 'link: set-aside record destroyed' : null),
        ),
      { name, ...id, record },
    )
}

/** The replicas of a compacted topic are compared by their latest values. */
export function judgeReplicas(site: Site, id: PartitionId): void {
  const { cluster } = site
  const { isr } = cluster.image.topics.byId.get(id.topicId)!.partitions[id.partition]!
  const logs = isr
    .filter((nodeId) => !cluster.replication.disks.wasEverDamaged(nodeId))
    .map((nodeId) => ({ disk: cluster.machine(nodeId).disk, log: cluster.node(nodeId)!.logs!.get(id)! }))
  const start = Math.max(...logs.map(({ log }) => log.logStartOffset))
  const texts = logs.map(({ disk, log }) => {
    const batches = batchesIn(disk, log.directory).filter(({ last }) => last >= start)
    judgeBatches(site, id, batches)
    if (id.topic === COMPACTED_TOPIC) return textOf(latestIn(disk, log.directory))
    return batches.map(({ base, epoch, crc }) => `${base}/${epoch}/${crc}`).join()
  })
  cluster.world.judge('K-DISK ReplicasIdentical', new Set(texts).size <= 1, { site: site.name, ...id, texts })
}
