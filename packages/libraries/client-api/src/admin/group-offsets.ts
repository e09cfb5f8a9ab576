/** Reads and changes the committed offsets of a group. */
import { commitOffsets, fetchCommitted, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { invalid } from '../base/arguments.ts'
import { checkObject } from '../base/options.ts'
import type { Admin } from '../types/admin.ts'
import { listOf, textOf } from './admin-arguments.ts'
import { describeGroup } from './groups.ts'
import { partitionsOf } from './metadata.ts'
import { committedOffsetsAt, positionsOf } from './topic-offsets.ts'
import type { PartitionPosition } from './topic-offsets.ts'

export async function fetchOffsets(
  client: KafkaClient,
  options: Parameters<Admin['fetchOffsets']>[0],
): ReturnType<Admin['fetchOffsets']> {
  checkObject('fetchOffsets', options)
  const groupId = textOf('groupId', options.groupId)
  const names = listOf('topics', options.topics ?? [], textOf)
  const wanted = names.length === 0 ? null : await partitionsOf(client, names)
  // kafkajs commits the offsets -1 and -2 in a reset.
  const stored = await fetchCommitted(client, groupId, wanted, { requireStable: false, includesUnset: true })
  const offsets = options.resolveOffsets ? await resolved(client, stored) : stored
  // The result must be where the group starts, so the resolved offsets are committed.
  const changed = offsets.filter((one, index) => one !== stored[index])
  if (options.resolveOffsets) await commitForEmptyGroup(client, groupId, changed)
  return Array.from(
    Map.groupBy(offsets, ({ topic }) => topic),
    ([topic, ofTopic]) => ({
      topic,
      partitions: ofTopic
        .map(({ partition, offset, metadata }) => ({ partition, offset: String(offset), metadata: metadata || null }))
        .toSorted((one, other) => one.partition - other.partition),
    }),
  )
}

export async function setOffsets(client: KafkaClient, options: Parameters<Admin['setOffsets']>[0]): Promise<void> {
  checkObject('setOffsets', options)
  const groupId = textOf('groupId', options.groupId)
  const positions = positionsOf(options)
  const { length } = await partitionsOf(client, [options.topic])
  for (const [index, { topic, partition, offset }] of positions.entries()) {
    if (partition >= length)
      throw invalid(`Invalid partitions[${index}].partition: topic ${topic} has no partition ${partition}`)
    if (offset < OffsetTime.EARLIEST)
      throw invalid(`Invalid partitions[${index}].offset: ${offset} is negative, but not -1 (latest) or -2 (earliest)`)
  }
  await commitForEmptyGroup(client, groupId, await resolved(client, positions))
}

export async function resetOffsets(client: KafkaClient, options: Parameters<Admin['resetOffsets']>[0]): Promise<void> {
  checkObject('resetOffsets', options)
  const groupId = textOf('groupId', options.groupId)
  const offset = options.earliest ? OffsetTime.EARLIEST : OffsetTime.LATEST
  const partitions = await partitionsOf(client, [textOf('topic', options.topic)])
  const positions = partitions.map((partition) => ({ ...partition, offset }))
  await commitForEmptyGroup(client, groupId, await resolved(client, positions))
}

/** Replaces -1 and -2 with real offsets. Consumers treat a negative committed offset as none. */
async function resolved<Position extends PartitionPosition>(
  client: KafkaClient,
  positions: readonly Position[],
): Promise<Position[]> {
  const replaced = new Map<Position, Position>()
  for (const time of [OffsetTime.EARLIEST, OffsetTime.LATEST]) {
    const wanted = positions.filter(({ offset }) => offset === time)
    const offsets = await committedOffsetsAt(client, wanted, time)
    for (const [index, one] of wanted.entries()) replaced.set(one, { ...one, offset: offsets[index]! })
  }
  return positions.map((one) => replaced.get(one) ?? one)
}

/** The check gives a clear error. If a member joins after it, the coordinator rejects the commit. */
async function commitForEmptyGroup(
  client: KafkaClient,
  groupId: string,
  offsets: readonly PartitionPosition[],
): Promise<void> {
  const { state } = await describeGroup(client, groupId)
  if (state !== 'Empty' && state !== 'Dead')
    throw invalid(
      `The consumer group must have no running instances, current state: ${state}. Stop the consumers of ${groupId} first`,
    )
  await commitOffsets(client, groupId, offsets)
}
