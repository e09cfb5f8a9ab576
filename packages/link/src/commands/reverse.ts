/** Makes local topics follow their own promoted or failed-over copies, from the last offset that both sides share. */
import { describeLinkOrigins, offsetsAt, OffsetTime, throwUnlessNone } from '@kavka/client'
import { readOnlyReason, rewindFloorOf } from '@kavka/controller'
import type { ReversedTopic, TopicImage } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkOrigin, LinkRewinds, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { changeLink, topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from '../source/link-scope.ts'
import { commonEnd, epochBefore, epochEnds } from '../source/source-epochs.ts'
import { withSource } from '../source/source.ts'
import type { SourceTopic } from '../source/source.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import { prepareLink, storeNewLink } from './manage.ts'
import { rewindGroups } from './rewound-groups.ts'
import type { Rewind } from './rewound-groups.ts'

interface Plan extends ReversedTopic {
  readonly name: string
  readonly partitions: readonly (ReversedTopic['partitions'][number] & Rewind)[]
}

const COPY_AGAIN = 'Delete the topic in this cluster, which moves it to the trash, and the link copies it completely'

export async function reverse(command: Command): Promise<LinkRewinds> {
  const { ports, request } = command
  const link = await prepareLink(command)
  const [sources, origins] = await withSource(
    ports,
    link,
    async (source) => [await source.topics('all'), await describeLinkOrigins(source.client)] as const,
  )
  const scope = scopeOf(link)
  const image = ports.image()
  const done = new Set(topicsOf(image, link).map(({ name }) => name))
  const shared = [...image.topics.byName.values()].filter(
    ({ name }) => scope.topic(name) && sources.has(name) && !done.has(name),
  )
  const byTopicId = new Map(origins.map((origin) => [origin.sourceTopicId, origin]))
  if (done.size === 0 && !shared.some(({ id }) => byTopicId.has(id)))
    throw invalid(
      'The source has no promoted or failed-over copy of a selected topic. Run this command on the original cluster after the cutover, or use `kavka link create`',
    )
  const planned = await attemptEach(shared, (topic) =>
    planOf(ports, topic, sources.get(topic.name)!, byTopicId.get(topic.id)),
  )
  const plans = planned.flatMap(([, result]) => (result.ok ? [result.value] : []))
  await rewindGroups(
    command,
    plans.flatMap(({ partitions }) => partitions),
  )
  if (!request.validateOnly) await storeNewLink(command, link)
  const applied = await attemptEach(plans, async (plan) => {
    if (request.validateOnly) return
    await changeLink(ports, link.linkId, plan)
    command.changed(`topic ${plan.name} reversed by cluster link ${link.name}`)
  })
  if (!request.validateOnly) await command.runnerOf(link.linkId).sync('topics')
  return {
    partitions: applied.flatMap(([{ partitions }, { ok }]) =>
      ok ? partitions.map(({ topic, partition, offset, records }) => ({ topic, partition, offset, records })) : [],
    ),
    warnings: [...planned, ...applied].flatMap(([{ name }, result]) =>
      result.ok ? [] : [`Topic ${name} is not reversed. ${result.error.message}`],
    ),
  }
}

async function planOf(
  ports: LinkPorts,
  { id, name, partitions }: TopicImage,
  source: SourceTopic,
  origin: LinkOrigin | undefined,
): Promise<Plan> {
  const readOnly = readOnlyReason(ports.image().links, id)
  if (readOnly !== null) throw invalid(readOnly)
  if (origin?.topicId !== source.topicId)
    throw invalid('The topic in the source is not a promoted or failed-over copy of this one')
  if (source.partitions.length < partitions.length)
    throw invalid(`It has ${partitions.length} partitions. Add the missing ones in the source, and repeat the command`)
  const ends = await offsetsAt(
    ports.local,
    partitions.map(({ partition }) => ({ topic: name, partition })),
    OffsetTime.LATEST,
  )
  const planned: Plan['partitions'][number][] = []
  for (const { partition, leaderEpoch } of partitions) {
    const copied = origin.partitions[partition] ?? { cutOffset: 0, tombstonesMs: -1, sourceEpochs: [] }
    const target = { topic: name, partition }
    const offset = Math.min(ends[partition]!, await sharedEnd(ports, target, leaderEpoch, copied))
    if (offset < rewindFloorOf(ports.image(), id, partition))
      throw invalid(
        `Partition ${partition} diverges at offset ${offset}, among records that were uploaded or restored. ${COPY_AGAIN}`,
      )
    planned.push({
      ...target,
      leaderEpoch,
      offset,
      records: ends[partition]! - offset,
      sourceEpoch: source.partitions[partition]!.leaderEpoch,
      tombstonesMs: copied.tombstonesMs,
    })
  }
  return { kind: 'reverse', name, topicId: id, sourceTopicId: source.topicId, partitions: planned }
}

/** This cluster may have lost and replaced records below the cut, in the same disaster that caused the failover. */
async function sharedEnd(
  { local }: LinkPorts,
  target: TopicPartition,
  currentLeaderEpoch: number,
  { cutOffset, sourceEpochs }: LinkOrigin['partitions'][number],
): Promise<number> {
  const connection = await local.connectTo(await local.leaderOf(target))
  for (let offset = cutOffset; ;) {
    const leaderEpoch = epochBefore(sourceEpochs, offset)
    if (leaderEpoch < 0) return offset
    const end = (await epochEnds(connection, [{ ...target, currentLeaderEpoch, leaderEpoch }])).get(
      topicPartitionName(target),
    )!
    throwUnlessNone(end.errorCode, `Partition ${target.partition} has a new leader. Repeat the command`)
    if (end.endOffset < 0)
      throw invalid(
        `Partition ${target.partition} does not know leader epoch ${leaderEpoch}, which was copied from it. ${COPY_AGAIN}`,
      )
    const common = commonEnd(sourceEpochs, offset, end)
    if (common === offset) return offset
    offset = common
  }
}
