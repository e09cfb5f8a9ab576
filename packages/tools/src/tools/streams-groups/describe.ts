/** The views of `--describe`, except the topology. */
import { OffsetTime } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { committedOffsetsOf, offsetsOfLeaders } from '../../groups/group-offsets.ts'
import { leaderEpochOf, partitionColumns, toolLagOf } from '../../groups/group-tables.ts'
import { printError } from '../../groups/group-tool.ts'
import { FITTED, tableText } from '../../text/columns.ts'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import type { Context } from './checks.ts'
import { describeGroup, partitionsRead } from './described-group.ts'
import type { DescribedGroup } from './described-group.ts'
import { groupIdsOf } from './list-groups.ts'

type Assignment = DescribedGroup['members'][number]['assignment']

async function* describedGroups(context: Context): AsyncGenerator<DescribedGroup> {
  for (const groupId of await groupIdsOf(context)) yield describeGroup(context, groupId)
}

/** `--members`: prints the stream threads and their tasks. */
export async function describeMembers(context: Context): Promise<void> {
  const isVerbose = context.options.has('verbose')
  for await (const { groupId, assignmentEpoch, topology, members } of describedGroups(context)) {
    if (members.length === 0) continue
    const targetText = (target: Assignment): string => (isVerbose ? tasksText(target, 'TARGET-') : '')
    const text = tableText(members, [
      ['GROUP', FITTED, () => groupId],
      isVerbose && ['TARGET-ASSIGNMENT-EPOCH', 25, () => assignmentEpoch],
      isVerbose && ['TOPOLOGY-EPOCH', 14, () => topology?.epoch ?? -1],
      ['MEMBER', FITTED, (member) => member.memberId],
      isVerbose && ['MEMBER-PROTOCOL', FITTED, (member) => (member.isClassic ? 'classic' : 'streams')],
      isVerbose && ['MEMBER-EPOCH', FITTED, (member) => member.memberEpoch],
      ['PROCESS', FITTED, (member) => member.processId],
      ['CLIENT-ID', FITTED, (member) => member.clientId],
      ['ASSIGNMENTS', 0, (member) => tasksText(member.assignment) + targetText(member.targetAssignment)],
    ])
    context.terminal.out(text)
  }
}

/** Formats tasks as `ACTIVE: 0:[0,1]; 1:[2]; `, followed by the other roles. */
function tasksText({ activeTasks, standbyTasks, warmupTasks }: Assignment, prefix = ''): string {
  return Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .flatMap(([role, tasks]) => [
      `${prefix}${role}: `,
      ...tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(',')}]; `),
    ])
    .join('')
}

/** `--state`: prints the group's state and coordinator. */
export async function describeStates(context: Context): Promise<void> {
  const { options, terminal } = context
  for await (const group of describedGroups(context)) {
    if (group.groupState === 'Empty') printError(terminal, `Streams group '${group.groupId}' has no active members.`)
    const text = tableText(
      [group.coordinator],
      [
        ['GROUP', FITTED, () => group.groupId],
        ['COORDINATOR (ID)', { min: 25 }, ({ host, port, nodeId }) => `${host}:${port} (${nodeId})`],
        ['STATE', 25, () => group.groupState],
        options.has('verbose') && ['GROUP-EPOCH', 15, () => group.groupEpoch],
        options.has('verbose') && ['TARGET-ASSIGNMENT-EPOCH', 25, () => group.assignmentEpoch],
        ['#MEMBERS', 0, () => group.members.length],
      ],
    )
    terminal.out(text)
  }
}

/** `--offsets`: prints the committed offset and lag of each partition. */
export async function describeOffsets(context: Context): Promise<void> {
  const isVerbose = context.options.has('verbose')
  for await (const group of describedGroups(context)) {
    if (group.members.length === 0) continue
    const text = tableText(await rowsOf(context, group), [
      ...partitionColumns(group.groupId),
      isVerbose && ['CURRENT-OFFSET', 15, ({ committed }) => committed?.offset],
      isVerbose && ['LEADER-EPOCH', 15, ({ committed }) => leaderEpochOf(committed)],
      isVerbose && ['LOG-END-OFFSET', 15, (end) => end.offset],
      ['OFFSET-LAG', isVerbose ? 15 : 0, (row) => toolLagOf(row.committed?.offset ?? row.start, row)],
    ])
    context.terminal.out(text)
  }
}

/** The `offset` of a row is the end of its partition. */
async function rowsOf(context: Context, group: DescribedGroup) {
  const read = group.members.flatMap(({ assignment }) => partitionsRead(group, assignment.activeTasks))
  const distinct = new Map(read.map((one) => [topicPartitionName(one), one]))
  const partitions = inHashOrder([...distinct.values()], topicPartitionHash)
  const starts = await offsetsOfLeaders(context, partitions, OffsetTime.EARLIEST)
  const ends = await offsetsOfLeaders(context, partitions, OffsetTime.LATEST, true)
  const offsets = await committedOffsetsOf(context, group.groupId)
  return ends.map((end, at) => ({ ...end, start: starts[at]!.offset, committed: offsets.get(topicPartitionName(end)) }))
}
