/** A link only reads the source, so it cannot keep a producer from writing there after a promotion. */
import { listed, offsetsAt, OffsetTime } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import { oppositeLinks } from '../source/access-entries.ts'
import type { Source } from '../source/source.ts'
import { copiesOf } from '../source/topic-identity.ts'
import { selectedTopics } from './command.ts'
import type { Command } from './command.ts'

type Partitions = LinkCutover['partitions']

/** Adds the uncopied records of all selected topics to the report, also of those that were promoted earlier. */
export async function withLateWrites(
  command: Command,
  link: LinkRecord,
  source: Source,
  cutover: LinkCutover,
): Promise<LinkCutover> {
  const { obstacles, warnings } = cutover
  const isPreview = command.request.validateOnly
  const reported = new Set(cutover.partitions.map(({ topic }) => topic))
  const earlier = selectedTopics(command, link)
    .filter(({ name, state }) => state === 'promoted' && !reported.has(name))
    .flatMap(partitionsOf)
    .filter(({ nextOffset }) => nextOffset >= 0)
    .map(({ topic, partition, cutOffset }) => ({
      topic,
      partition,
      cutOffset,
      isWritable: true,
      missingRecords: null,
      lagMs: 0,
      abortedTransactions: 0,
    }))
  const released = [...earlier, ...cutover.partitions.filter(({ isWritable }) => isWritable || !isPreview)]
  if (released.length === 0) return cutover
  const counts = await attempt(() => lateRecords(command, link, source, released))
  const checked = new Map(
    released.map((one) => [
      one,
      { ...one, missingRecords: counts.ok ? (counts.value.get(topicPartitionName(one)) ?? null) : null },
    ]),
  )
  const late = [...checked.values()].filter(({ missingRecords }) => (missingRecords ?? 0) > 0)
  const partitions = [
    ...cutover.partitions.map((one) => checked.get(one) ?? one),
    ...late.filter(({ topic }) => obstacles.length === 0 && !reported.has(topic)),
  ]
  if (counts.ok && late.length === 0) return { ...cutover, partitions }
  const names = late.map((one) => `${topicPartitionName(one)} from offset ${one.cutOffset}`)
  const warning = counts.ok
    ? `The source has records that were not copied: ${listed(names)}. Stop their producer, and send them again`
    : `Failed to check the source for late writes: ${counts.error.message}. Repeat the command to check again`
  return { obstacles, warnings: [warning, ...warnings], partitions }
}

/** Omits the topics that the source has deleted, recreated or reversed, because their offsets are not comparable. */
async function lateRecords({ ports }: Command, link: LinkRecord, source: Source, partitions: Partitions) {
  await source.reachFresh()
  const [sources, opposite] = await Promise.all([
    source.topics('all'),
    attempt(() => oppositeLinks(ports, source.client)),
  ])
  const copies = copiesOf(ports.image(), link, sources)
  for (const { name, state } of opposite.ok ? opposite.value.flatMap(({ topics }) => topics) : [])
    if (state === 'linked') copies.delete(name)
  const comparable = partitions.filter(({ topic, cutOffset }) => copies.has(topic) && cutOffset !== null)
  const ends = await offsetsAt(source.client, comparable, OffsetTime.LATEST, { isLogEnd: true })
  return new Map(comparable.map((one, index) => [topicPartitionName(one), Math.max(0, ends[index]! - one.cutOffset!)]))
}
