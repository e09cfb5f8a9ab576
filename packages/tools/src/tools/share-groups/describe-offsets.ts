/** `--describe --offsets`: prints the start offset and lag of each partition. */
import { describeShareGroup, describeShareGroupOffsets } from '@kavka/client'
import type { ShareGroupOffset } from '@kavka/client'
import { comparePartitions } from '@kavka/protocol'
import { column, widthOf } from '../../text/columns.ts'
import { groupIdsOf } from './list-groups.ts'
import type { Context } from './context.ts'

export async function describeOffsets(context: Context): Promise<void> {
  const { client, timeoutMs } = context
  const groups = []
  for (const groupId of await groupIdsOf(context)) {
    await describeShareGroup(client, groupId, { timeoutMs })
    groups.push({ groupId, offsets: await describeShareGroupOffsets(client, groupId, { timeoutMs }) })
  }
  for (const { groupId, offsets } of groups) {
    if (offsets.length === 0) context.terminal.out(`\nShare group '${groupId}' has no offset information.\n`)
    else print(groupId, offsets, context)
  }
}

function print(groupId: string, offsets: readonly ShareGroupOffset[], { options, terminal }: Context): void {
  const widths = [
    Math.max(15, groupId.length),
    widthOf(
      offsets.map(({ topic }) => topic),
      15,
    ),
    10,
    ...(options.has('verbose') ? [13] : []),
    13,
  ]
  const line = (values: readonly string[], lag: string): void =>
    terminal.out(`\n${[...values.map((value, index) => column(value, widths[index]!)), lag].join(' ')}`)
  line(['GROUP', 'TOPIC', 'PARTITION', ...(options.has('verbose') ? ['LEADER-EPOCH'] : []), 'START-OFFSET'], 'LAG')
  const sorted = offsets.toSorted(comparePartitions)
  for (const { topic, partition, leaderEpoch, startOffset, lag } of sorted) {
    line(
      [
        groupId,
        topic,
        String(partition),
        ...(options.has('verbose') ? [textOf(leaderEpoch)] : []),
        textOf(startOffset),
      ],
      textOf(lag),
    )
  }
  terminal.out('\n')
}

function textOf(value: number | null): string {
  return value === null ? '-' : String(value)
}
