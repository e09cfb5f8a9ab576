/** X2: follows the links in a cluster's metadata, and checks that each stop has a cause in the other cluster. */
import { cutEndOf, cutOf, storedStop, tierOf } from '@kavka/controller'
import type { LinkedPartition, LinkedTopic, MetadataImage } from '@kavka/controller'
import { COMPACTED_TOPIC } from './link-load.ts'
import type { Site } from './site.ts'

export function watchLinks(target: Site, source: Site): void {
  const { cluster, history } = target
  let previous: MetadataImage = cluster.image
  cluster.onImage = (image) => {
    for (const topic of image.links.topics.values()) {
      const before = previous.links.topics.get(topic.topicId)
      if (topic === before) continue
      if (before === undefined && !previous.topics.byId.has(topic.topicId))
        history.origins.set(topic.topicId, topic.sourceTopicId)
      for (const record of topic.partitions.values()) changed(topic, record, before?.partitions.get(record.partition))
    }
    if (image.acls !== previous.acls || image.clientQuotas !== previous.clientQuotas)
      target.access.observe(image, source.access)
    if (image.tiers !== previous.tiers) noteTierStarts(image)
    previous = image
  }

  /** DeleteRecords raises the start of a tier first. The local logs can follow after a reversal. */
  function noteTierStarts(image: MetadataImage): void {
    for (const { id: topicId } of image.topics.byId.values()) {
      if (image.links.topics.get(topicId)?.state === 'linked') continue
      for (const [partition, { startOffset }] of tierOf(image, topicId)?.partitions ?? []) {
        const { lineage } = history.of({ topicId, partition })
        lineage.trimmedOffset = Math.max(lineage.trimmedOffset, startOffset)
      }
    }
  }

  function changed(topic: LinkedTopic, record: LinkedPartition, before: LinkedPartition | undefined): void {
    const { world } = cluster
    const { rewinds, lineage, highWatermark, mayHaveShrunk = false } = history.of(record)
    const { partition } = record
    const { rewind, reversal } = record.history
    const name = `${target.name} ${topic.name}-${partition}`
    if (cutOf(record) === null && rewind !== null && rewind.epoch > (before?.history.rewind?.epoch ?? -1)) {
      world.note(`${name} is rewound to ${rewind.offset} in epoch ${rewind.epoch}`)
      rewinds.push({ epoch: rewind.epoch, offset: rewind.offset })
      Object.assign(history.of(record), { highWatermark: 0, mayHaveShrunk: false })
    }
    if (record.state === 'writable' && before !== undefined && before.state !== 'writable') {
      world.note(`${name} is ${topic.state} at ${record.cut.offset}`)
      world.judge('P6 NoCommittedLoss', mayHaveShrunk || record.cut.nextOffset >= highWatermark, {
        name,
        highWatermark,
      })
      // Consumers keep their offsets up to the last rewind, even if it has emptied the log.
      const isLostLater = mayHaveShrunk && rewind?.isPending !== true
      world.judge('X6 OffsetSkipsNothing', isLostLater || record.cut.nextOffset >= (rewinds.at(-1)?.offset ?? 0), {
        name,
        rewinds,
      })
      if (record.cut.nextOffset > cutEndOf(record.cut)) world.probes.hit('link: transaction aborted by a cutover')
    }
    const tierEnd = tierOf(cluster.image, record.topicId)?.partitions.get(partition)?.endOffset
    if (tierEnd !== undefined && record.startOffset !== before?.startOffset) {
      const { tierGap } = history.of(record)
      history.of(record).tierGap = {
        start: tierGap?.end === tierEnd ? tierGap.start : tierEnd,
        end: record.startOffset,
      }
    }
    const acceptedOffset = acceptedOffsetOf(record)
    if (acceptedOffset !== null && acceptedOffset !== acceptedOffsetOf(before))
      lineage.skippedEnd = Math.max(lineage.skippedEnd, acceptedOffset, lineage.writtenEnd)
    const stop = storedStop(record)
    if (stop === null || stop.reason === (before && storedStop(before))?.reason) return
    const { reason: stopReason, message: stopMessage } = stop
    world.note(`${name} stops: ${stopMessage}`)
    const isGone = !source.cluster.image.topics.byId.has(topic.sourceTopicId)
    const transactionOffset = Number(/transaction that starts at offset (\d+)/.exec(stopMessage)?.[1])
    // After an unclean election in this cluster, the leader needs records again that its predecessor had copied.
    const logEnds = (mayHaveShrunk ? cluster.nodeIds : []).flatMap((id) => {
      const view = cluster.node(id)?.replicas?.partition({ topic: topic.name, partition })
      return view?.role === 'leader' ? view.log.logEndOffset : []
    })
    const isCompacted = topic.name === COMPACTED_TOPIC
    const mayMissTombstones =
      isCompacted && (cluster.swarm.link!.deleteRetentionMs !== null || lineage.hadUncleanElection)
    const causes = {
      truncated:
        lineage.hadUncleanElection ||
        (reversal !== null && transactionOffset < Math.max(lineage.trimmedOffset, tierEnd ?? 0)),
      // After a reversal, a second unclean election can bring back a record that the first one has replaced.
      recreated:
        isGone || (lineage.hadUncleanElection && reversal !== null && stopMessage.includes('different record')),
      deleted: isGone,
      expired: lineage.trimmedOffset > Math.min(highWatermark, ...logEnds),
      tombstones: mayMissTombstones,
      different: mayMissTombstones || lineage.differenceExemption(stopMessage, isCompacted) !== null,
    }
    const reason = stopReason as keyof typeof causes
    if (reason !== 'different') world.probes.hit(`link: stopped as ${reason}`)
    world.judge('X2 StopHasCause', causes[reason], { name, stopReason, stopMessage, highWatermark })
  }
}

function acceptedOffsetOf(linked: LinkedPartition | undefined): number | null {
  return linked !== undefined && 'proof' in linked ? linked.proof.acceptedOffset : null
}
