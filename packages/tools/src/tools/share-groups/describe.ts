/** The views of `--describe`. Nothing is printed until all groups are described. */
import { describeShareGroup, describeShareGroupOffsets } from '@kavka/client'
import type { DescribedShareGroup } from '@kavka/client'
import { comparePartitions } from '@kavka/protocol'
import { chosenGroups } from '../../groups/group-lists.ts'
import { announceState, assignmentText, partitionColumns, printTable } from '../../groups/group-tables.ts'
import { FITTED } from '../../text/columns.ts'
import type { Context } from './checks.ts'
import { shareGroupsOf } from './list-groups.ts'

async function* describedGroups(context: Context): AsyncGenerator<DescribedShareGroup> {
  for (const groupId of (await chosenGroups(context, shareGroupsOf)).toSorted())
    yield describeShareGroup(context.client, groupId, { timeoutMs: context.timeoutMs })
}

/** `--members`: prints the members and their assignments. */
export async function describeMembers(context: Context): Promise<void> {
  const { options, terminal } = context
  for (const { groupId, groupState, members } of await Array.fromAsync(describedGroups(context))) {
    if (!announceState(terminal, 'Share', groupId, groupState) || members.length === 0) continue
    const rows = members
      .toSorted((one, other) => (one.memberId < other.memberId ? -1 : 1))
      .map((member) => ({
        ...member,
        assigned: member.assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
          partitions.map((partition) => ({ topic, partition })),
        ),
      }))
    printTable(terminal, rows, [
      ['GROUP', FITTED, () => groupId],
      ['CONSUMER-ID', FITTED, (member) => member.memberId],
      ['HOST', FITTED, (member) => member.clientHost],
      ['CLIENT-ID', FITTED, (member) => member.clientId],
      ['#PARTITIONS', 12, ({ assigned }) => assigned.length],
      options.has('verbose') && ['MEMBER-EPOCH', 13, (member) => member.memberEpoch],
      ['ASSIGNMENT', 0, ({ assigned }) => assignmentText(assigned)],
    ])
  }
}

/** `--state`: prints the group's state and coordinator. */
export async function describeStates(context: Context): Promise<void> {
  const { client, options, terminal } = context
  const groups = await Array.fromAsync(describedGroups(context), async (group) => ({
    ...group,
    coordinator: client.cluster.broker(await client.coordinatorOf({ type: 'group', key: group.groupId }))!,
  }))
  for (const group of groups) {
    if (!announceState(terminal, 'Share', group.groupId, group.groupState)) continue
    printTable(
      terminal,
      [group.coordinator],
      [
        ['GROUP', FITTED, () => group.groupId],
        ['COORDINATOR (ID)', { min: 25 }, ({ host, port, nodeId }) => `${host}:${port}  (${nodeId})`],
        ['STATE', 15, () => group.groupState],
        options.has('verbose') && ['GROUP-EPOCH', 12, () => group.groupEpoch],
        options.has('verbose') && ['ASSIGNMENT-EPOCH', 17, () => group.assignmentEpoch],
        ['#MEMBERS', 0, () => group.members.length],
      ],
    )
  }
}

/** `--offsets`: prints the start offset and lag of each partition. */
export async function describeOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const groups = await Array.fromAsync(describedGroups(context), async ({ groupId }) => ({
    groupId,
    offsets: await describeShareGroupOffsets(client, groupId, { timeoutMs }),
  }))
  for (const { groupId, offsets } of groups) {
    if (offsets.length === 0) terminal.out(`\nShare group '${groupId}' has no offset information.\n`)
    else
      printTable(terminal, offsets.toSorted(comparePartitions), [
        ...partitionColumns(groupId),
        options.has('verbose') && ['LEADER-EPOCH', 13, ({ leaderEpoch }) => leaderEpoch],
        ['START-OFFSET', 13, ({ startOffset }) => startOffset],
        ['LAG', 0, ({ lag }) => lag],
      ])
  }
}
