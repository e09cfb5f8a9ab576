/** `--describe --members`: prints the members, and their assignments with `--verbose`. */
import { describeConsumerGroup } from '@kavka/client'
import type { DescribedMember } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { column, widthOf } from '../../text/columns.ts'
import type { Context } from './context.ts'
import { announceState, inNameOrder } from './group-state.ts'
import { groupIdsOf } from './list-groups.ts'

export async function describeMembers(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const groups = []
  for (const groupId of inNameOrder(await groupIdsOf(context)))
    groups.push(await describeConsumerGroup(client, groupId, { timeoutMs }))
  for (const { groupId, state, members, targetAssignmentEpoch } of groups) {
    // The header is printed even for an empty group.
    announceState(groupId, state, members.length, terminal)
    const lines = tableOf(groupId, members, targetAssignmentEpoch, options.has('verbose'))
    terminal.out(`\n${lines.map((line) => `${line}\n`).join('')}`)
  }
}

function tableOf(
  group: string,
  members: readonly DescribedMember[],
  targetEpoch: number | null,
  isVerbose: boolean,
): readonly string[] {
  const hasInstances = members.some(({ groupInstanceId }) => groupInstanceId !== null && groupInstanceId !== '')
  const isMigrating =
    members.some(({ isUpgraded }) => isUpgraded === false) && members.some(({ isUpgraded }) => isUpgraded === true)
  const rows = members.map((member) => [
    group,
    member.memberId,
    ...(hasInstances ? [member.groupInstanceId ?? ''] : []),
    member.host,
    member.clientId,
    String(member.assignment.length),
    ...(isVerbose
      ? [
          String(member.memberEpoch ?? '-'),
          assignmentText(member.assignment),
          String(targetEpoch ?? '-'),
          assignmentText(member.targetAssignment ?? []),
          ...(isMigrating ? [String(member.isUpgraded ?? '-')] : []),
        ]
      : []),
  ])
  const titles = [
    'GROUP',
    'CONSUMER-ID',
    ...(hasInstances ? ['GROUP-INSTANCE-ID'] : []),
    'HOST',
    'CLIENT-ID',
    '#PARTITIONS',
    ...(isVerbose
      ? [
          'CURRENT-EPOCH',
          'CURRENT-ASSIGNMENT',
          'TARGET-EPOCH',
          'TARGET-ASSIGNMENT',
          ...(isMigrating ? ['UPGRADED'] : []),
        ]
      : []),
  ]
  const widths = titles.map((title, index) =>
    ['#PARTITIONS', 'CURRENT-EPOCH', 'TARGET-EPOCH'].includes(title)
      ? 15
      : title === 'UPGRADED'
        ? 0
        : widthOf(
            rows.map((row) => row[index]!),
            title === 'GROUP-INSTANCE-ID' ? 17 : title.endsWith('-ASSIGNMENT') ? 20 : 15,
          ),
  )
  const partitionsAt = titles.indexOf('#PARTITIONS')
  return [titles, ...rows].map((row) => {
    const line = row.map((value, index) => column(value, widths[index]!)).join(' ')
    return partitionsAt === titles.length - 1 ? `${line} ` : line
  })
}

/** Formats an assignment as `orders:0,1;payments:2`. */
function assignmentText(partitions: readonly TopicPartition[]): string {
  if (partitions.length === 0) return '-'
  const topics = [...new Set(partitions.map(({ topic }) => topic))].toSorted()
  return topics
    .map((topic) => {
      const ids = partitions.filter((one) => one.topic === topic).map(({ partition }) => partition)
      return `${topic}:${ids.toSorted((a, b) => a - b).join(',')}`
    })
    .join(';')
}
