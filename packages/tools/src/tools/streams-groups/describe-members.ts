/** `--describe --members`: prints the stream threads and their tasks. */
import { column, widthOf } from '../../text/columns.ts'
import { describeGroup } from './described-group.ts'
import type { DescribedGroup } from './described-group.ts'
import { groupIdsOf } from './list-groups.ts'
import type { Context } from './context.ts'

type Assignment = DescribedGroup['members'][number]['assignment']

export async function describeMembers(context: Context): Promise<void> {
  const { options, terminal } = context
  for (const groupId of await groupIdsOf(context)) {
    const group = await describeGroup(context, groupId)
    if (group.members.length === 0) continue
    for (const line of options.has('verbose') ? verboseTable(group) : table(group)) terminal.out(`${line}\n`)
  }
}

function table({ groupId, members }: DescribedGroup): readonly string[] {
  const rows = members.map(({ memberId, processId, clientId, assignment }) => [
    groupId,
    memberId,
    processId,
    clientId,
    tasksText(assignment),
  ])
  return aligned(['GROUP', 'MEMBER', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'], rows)
}

function verboseTable({ groupId, assignmentEpoch, topology, members }: DescribedGroup): readonly string[] {
  const titles = [
    'GROUP',
    'TARGET-ASSIGNMENT-EPOCH',
    'TOPOLOGY-EPOCH',
    'MEMBER',
    'MEMBER-PROTOCOL',
    'MEMBER-EPOCH',
    'PROCESS',
    'CLIENT-ID',
    'ASSIGNMENTS',
  ]
  return aligned(
    titles,
    members.map((member) => [
      groupId,
      String(assignmentEpoch),
      String(topology?.epoch ?? -1),
      member.memberId,
      member.isClassic ? 'classic' : 'streams',
      String(member.memberEpoch),
      member.processId,
      member.clientId,
      `${tasksText(member.assignment)}${tasksText(member.targetAssignment, 'TARGET-')}`,
    ]),
  )
}

function aligned(titles: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  const widths = titles.map((title, index) => {
    if (title === 'TARGET-ASSIGNMENT-EPOCH') return 25
    if (title === 'TOPOLOGY-EPOCH') return 14
    return title === 'ASSIGNMENTS'
      ? 0
      : widthOf(
          rows.map((row) => row[index]!),
          15,
        )
  })
  return [titles, ...rows].map((row) => row.map((value, index) => column(value, widths[index]!)).join(' '))
}

/** Formats tasks as `ACTIVE: 0:[0,1]; 1:[2]; `, followed by the other roles. */
function tasksText({ activeTasks, standbyTasks, warmupTasks }: Assignment, prefix = ''): string {
  return Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .map(([role, tasks]) => {
      return tasks.length === 0
        ? ''
        : `${prefix}${role}: ${tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(',')}]; `).join('')}`
    })
    .join('')
}
