import { offsetsAt, OffsetTime } from '@kavka/client'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from './link-scope.ts'
import { readReturns } from './returned-topics.ts'
import type { Source } from './source.ts'
import { copiesOf } from './topic-identity.ts'

/** The source's partitions that the link should have, but does not. Empty `names` select all topics. */
export async function uncopiedPartitions(
  ports: LinkPorts,
  link: LinkRecord,
  source: Source,
  names: readonly string[],
): Promise<TopicPartition[]> {
  const topics = await source.topics(names.length === 0 ? 'all' : names)
  const scope = scopeOf(link)
  const own = copiesOf(ports.image(), link, topics)
  const absent = [...topics.values()]
    .filter(({ name }) => own.has(name) || scope.topic(name))
    .flatMap(({ name, partitions }) =>
      partitions
        .slice(own.get(name)?.partitions.size ?? 0)
        .map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex })),
    )
  // A partition that the source adds after its topic's cutover matters only if it gets records.
  const late = absent.filter(({ topic }) => own.has(topic) && own.get(topic)!.state !== 'linked')
  if (late.length === 0) return absent
  const returnOffsetOf = await readReturns(ports, source)
  const ends = await offsetsAt(source.client, late, OffsetTime.LATEST, { isLogEnd: true })
  const empty = new Set(
    late.filter(({ topic, partition }, index) => ends[index]! <= (returnOffsetOf(own.get(topic)!, partition) ?? 0)),
  )
  return absent.filter((one) => !empty.has(one))
}
