/** `--describe --members`: prints the members and their assignments. */
import { describeShareGroup } from '@kavka/client'
import type { DescribedShareGroup } from '@kavka/client'
import { column, widthOf } from '../../text/columns.ts'
import { announceState } from './group-state.ts'
import { groupIdsOf } from './list-groups.ts'
import type { Context } from './context.ts'

type Member = DescribedShareGroup['members'][number]

export async function describeMembers(context: Context): Promise<void> {
  const { client, terminal, timeoutMs } = context
  const groups = []
  for (const groupId of await groupIdsOf(context)) groups.push(await describeShareGroup(client, groupId, { timeoutMs }))
  for (const { groupId, groupState, members } of groups) {
    if (announceState(groupId, groupState, members.length, terminal)) print(groupId, members, context)
  }
}

function print(groupId: string, members: readonly Member[], { options, terminal }: Context): void {
  const isVerbose = options.has('verbose')
  const rows = members
    .toSorted((one, other) => (one.memberId < other.memberId ? -1 : 1))
    .map((member) => [
      groupId,
      member.memberId,
      member.clientHost,
      member.clientId,
      String(member.assignment.topicPartitions.flatMap(({ partitions }) => partitions).length),
      ...(isVerbose ? [String(member.memberEpoch)] : []),
      assignmentText(member.assignment.topicPartitions),
    ])
  const titles = [
    'GROUP',
    'CONSUMER-ID',
    'HOST',
    'CLIENT-ID',
    '#PARTITIONS',
    ...(isVerbose ? ['MEMBER-EPOCH'] : []),
    'ASSIGNMENT',
  ]
  const widths = [
    ...[0, 1, 2, 3].map((index) =>
      widthOf(
        rows.map((row) => row[index]!),
        15,
      ),
    ),
    12,
    ...(isVerbose ? [13] : []),
    0,
  ]
  for (const row of [titles, ...rows])
    terminal.out(`\n${row.map((value, index) => column(value, widths[index]!)).join(' ')}`)
  terminal.out('\n')
}

/** Formats an assignment as `orders:0,1;payments:2`. */
function assignmentText(topics: Member['assignment']['topicPartitions']): string {
  if (topics.length === 0) return '-'
  return topics
    .toSorted((one, other) => (one.topicName < other.topicName ? -1 : 1))
    .map(({ topicName, partitions }) => `${topicName}:${partitions.toSorted((one, other) => one - other).join(',')}`)
    .join(';')
}
