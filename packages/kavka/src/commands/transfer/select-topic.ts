/** Resolves the options that select the records of an export or a copy. */
import type { KafkaClient } from '@kavka/client'
import { chosenPartitions, existingTopics } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import { heldBackPartitions, parseFilter, predicateOf, RecordDecoder, RecordScan } from '@kavka/records'
import type { ScanPlan, SelectedTopic } from '@kavka/records'
import { offsetsOf, parsePosition } from '../positions.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { warnOnce } from '../../session/warn-once.ts'
import { UsageError } from '../../usage-error.ts'
import { knownRegistry, sourceRegistry } from './registry-ports.ts'

export interface SelectOptions extends RegistryOptions {
  readonly offset: string
  readonly until: string
  readonly partition?: readonly number[]
  readonly filter?: string
  readonly readUncommitted?: true
}

/** A copy checks its records before it writes them, so its ranges cannot grow. */
export async function selectTopic(
  client: KafkaClient,
  topic: string,
  options: SelectOptions,
  mayGrow = false,
): Promise<SelectedTopic> {
  const { filter = '' } = options
  const parsed = parseFilter(filter)
  if (!parsed.ok) throw new UsageError(`kavka: invalid --filter: ${parsed.error}`)
  const nowMs = client.scheduler.wallMs()
  const [from, until] = [parsePosition(options.offset, nowMs), parsePosition(options.until, nowMs)]
  const isolation = options.readUncommitted === true ? 'read_uncommitted' : 'read_committed'
  const [view] = await existingTopics(client, [topic])
  const partitions = chosenPartitions([view!], options.partition)
  const starts = await offsetsOf(client, partitions, from, isolation)
  const ends = await offsetsOf(client, partitions, until, isolation)
  const ranges = partitions.map((partition, index) => ({ ...partition, start: starts[index]!, end: ends[index]! }))
  for (const held of isolation === 'read_committed' ? await heldBackPartitions(client, partitions) : [])
    if (ranges.some(({ partition, end }) => partition === held.partition && end >= held.lastStableOffset))
      warnOnce(
        `An open transaction holds back up to ${held.records} records of ${topicPartitionName(held)}, from offset ${held.lastStableOffset}. They are not included.`,
      )
  const registry = await knownRegistry(options)
  const schemas =
    filter !== '' && registry !== null
      ? (await import('../../registry/record-codecs.ts')).schemaSource(registry)
      : undefined
  const decoder = schemas && new RecordDecoder(schemas, { logicalTypes: 'readable' })
  const plan = { isBackward: false, isolation, matches: predicateOf(parsed.value), limit: Infinity, decoder } as const
  const isToEnd = until.kind === 'end'
  const onMissed: ScanPlan['onMissed'] = (partition, cause) => {
    const name = topicPartitionName(partition)
    if (cause === 'deleted')
      warnOnce(`Records of ${name} were deleted before they could be read. They are not included.`)
    else if (isToEnd)
      warnOnce(
        `${name} is compacted and has newer records, which may replace missing ones. Run this again to add them.`,
      )
  }
  const whole = { isWhole: true, includesSuccessors: mayGrow && isToEnd, onMissed }
  const { clusterId } = client.cluster
  return {
    topic,
    partitions: view!.partitions.length,
    registry: registry && sourceRegistry(registry),
    identity: JSON.stringify([clusterId, topic, view!.topicId, filter, isolation]),
    from: options.offset,
    ranges,
    scan: (wanted) => {
      const scan = new RecordScan(client, { ...plan, ...whole, ranges: wanted }, new AbortController().signal)
      return {
        get progress() {
          return scan.progress
        },
        async *chunks() {
          yield* scan.chunks()
          // The fetches name the topic, so they also read a new topic of that name.
          if ((await existingTopics(client, [topic]))[0]!.topicId !== view!.topicId)
            throw new UsageError(`kavka: topic ${topic} was deleted and created again while it was read`)
        },
      }
    },
  }
}
