/** The views of `--describe`. Nothing is printed until all groups are described. */
import { describeConsumerGroup, listOffsets, OffsetTime } from '@kavka/client'
import type { DescribedGroup } from '@kavka/client'
import { comparePartitions, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { committedOffsetsOf } from '../../groups/group-offsets.ts'
import {
  announceState,
  assignmentText,
  leaderEpochOf,
  partitionColumns,
  printTable,
  toolLagOf,
} from '../../groups/group-tables.ts'
import { FITTED } from '../../text/columns.ts'
import type { Context } from './checks.ts'
import { groupIdsOf } from './list-groups.ts'

async function* describedGroups(context: Context): AsyncGenerator<DescribedGroup> {
  for (const groupId of (await groupIdsOf(context)).toSorted())
    yield describeConsumerGroup(context.client, groupId, { timeoutMs: context.timeoutMs })
}

/** `--members`: prints the members, and their assignments with `--verbose`. */
export async function describeMembers(context: Context): Promise<void> {
  const { options, terminal } = context
  const isVerbose = options.has('verbose')
  for (const { groupId, state, members, targetAssignmentEpoch } of await Array.fromAsync(describedGroups(context))) {
    // The header is printed even for an empty group.
    announceState(terminal, 'Consumer', groupId, state)
    const hasInstances = members.some(({ groupInstanceId }) => groupInstanceId !== null && groupInstanceId !== '')
    const isMigrating = [true, false].every((wanted) => members.some(({ isUpgraded }) => isUpgraded === wanted))
    printTable(terminal, members, [
      ['GROUP', FITTED, () => groupId],
      ['CONSUMER-ID', FITTED, (member) => member.memberId],
      hasInstances && ['GROUP-INSTANCE-ID', { min: 17 }, (member) => member.groupInstanceId ?? ''],
      ['HOST', FITTED, (member) => member.host],
      ['CLIENT-ID', FITTED, (member) => member.clientId],
      ['#PARTITIONS', 15, (member) => member.assignment.length],
      // Kafka ends these lines with a space.
      !isVerbose && ['', 0, () => ''],
      isVerbose && ['CURRENT-EPOCH', 15, (member) => member.memberEpoch],
      isVerbose && ['CURRENT-ASSIGNMENT', { min: 20 }, (member) => assignmentText(member.assignment)],
      isVerbose && ['TARGET-EPOCH', 15, () => targetAssignmentEpoch],
      isVerbose && ['TARGET-ASSIGNMENT', { min: 20 }, (member) => assignmentText(member.targetAssignment)],
      isVerbose && isMigrating && ['UPGRADED', 0, (member) => member.isUpgraded],
    ])
  }
}

/** `--state`: prints the group's state and coordinator. */
export async function describeStates(context: Context): Promise<void> {
  const { options, terminal } = context
  for (const group of await Array.fromAsync(describedGroups(context))) {
    if (!announceState(terminal, 'Consumer', group.groupId, group.state)) continue
    printTable(
      terminal,
      [group.coordinator],
      [
        ['GROUP', FITTED, () => group.groupId],
        ['COORDINATOR (ID)', { min: 25 }, ({ host, port, nodeId }) => `${host}:${port}  (${nodeId})`],
        ['ASSIGNMENT-STRATEGY', 20, () => group.assignor || null],
        ['STATE', 20, () => group.state],
        options.has('verbose') && ['GROUP-EPOCH', 15, () => group.groupEpoch],
        options.has('verbose') && ['TARGET-ASSIGNMENT-EPOCH', 25, () => group.targetAssignmentEpoch],
        ['#MEMBERS', 0, () => group.members.length],
      ],
    )
  }
}

/** `--offsets`: prints the committed offset, lag and owner of each partition. */
export async function describeOffsets(context: Context): Promise<void> {
  const { options, terminal } = context
  const groups = await Array.fromAsync(describedGroups(context), async (group) => ({
    ...group,
    rows: await rowsOf(context, group),
  }))
  for (const { groupId, state, rows } of groups) {
    if (!announceState(terminal, 'Consumer', groupId, state) || rows.length === 0) continue
    printTable(terminal, rows, [
      ...partitionColumns(groupId),
      options.has('verbose') && ['LEADER-EPOCH', 15, ({ committed }) => leaderEpochOf(committed)],
      ['CURRENT-OFFSET', 15, ({ committed }) => committed?.offset],
      ['LOG-END-OFFSET', 15, ({ end }) => end?.offset],
      ['LAG', 15, ({ committed, end }) => committed && end && toolLagOf(committed.offset, end)],
      ['CONSUMER-ID', FITTED, ({ member }) => member?.memberId],
      ['HOST', FITTED, ({ member }) => member?.host],
      ['CLIENT-ID', 0, ({ member }) => member?.clientId],
    ])
  }
}

/** The busiest member comes first, and the partitions without a member come last. */
async function rowsOf(context: Context, { groupId, members }: DescribedGroup) {
  const committed = await committedOffsetsOf(context, groupId)
  const read = members
    .toSorted((a, b) => b.assignment.length - a.assignment.length)
    .flatMap((member) => member.assignment.toSorted(comparePartitions).map((one) => ({ ...one, member })))
  const names = new Set(read.map(topicPartitionName))
  const unread = [...committed.values()].filter((one) => !names.has(topicPartitionName(one))).sort(comparePartitions)
  const rows = [...read, ...unread.map(({ topic, partition }) => ({ topic, partition, member: null }))]
  const ends = await endsOf(context, rows)
  return rows.map((row) => {
    const name = topicPartitionName(row)
    return { ...row, committed: committed.get(name), end: ends.get(name) }
  })
}

/** Leaves out the offline partitions, instead of waiting for them. */
async function endsOf({ client, timeoutMs }: Context, partitions: readonly TopicPartition[]) {
  if (partitions.length > 0) await client.refresh([...new Set(partitions.map(({ topic }) => topic))], { timeoutMs })
  const queries = new Map(
    partitions
      .filter((one) => (client.cluster.partition(one)?.leaderId ?? -1) >= 0)
      .map(({ topic, partition }) => [`${topic}-${partition}`, { topic, partition, time: OffsetTime.LATEST }]),
  )
  const answers = await listOffsets(client, [...queries.values()], { timeoutMs, withGaps: true })
  return new Map(answers.map(({ item, value }) => [topicPartitionName(item), value]))
}
