/** `--describe --offsets`: prints the committed offset and lag of each partition. */
import { fetchCommitted, listOffsets, OffsetTime } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import type { ListedOffset } from '@kavka/client'
import { column, widthOf } from '../../text/columns.ts'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { describeGroup, partitionsRead } from './described-group.ts'
import type { DescribedGroup } from './described-group.ts'
import { groupIdsOf } from './list-groups.ts'
import type { Context } from './context.ts'
import { toolLagOf } from '../consumer-groups/describe-offsets.ts'

interface Row extends TopicPartition {
  readonly offset: number | null
  readonly leaderEpoch: number | null
  readonly end: number
  readonly lag: number
}

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export async function describeOffsets(context: Context): Promise<void> {
  for (const groupId of await groupIdsOf(context)) {
    const group = await describeGroup(context, groupId)
    if (group.members.length > 0) print(context, groupId, await rowsOf(context, group))
  }
}

async function rowsOf(context: Context, group: DescribedGroup): Promise<readonly Row[]> {
  const read = group.members.flatMap(({ assignment }) => partitionsRead(group, assignment.activeTasks))
  const partitions = inHashOrder([...new Map(read.map((one) => [nameOf(one), one])).values()], topicPartitionHash)
  const [starts, ends] = [
    await offsetsAt(context, partitions, OffsetTime.EARLIEST),
    await offsetsAt(context, partitions, OffsetTime.LATEST),
  ]
  const { client, timeoutMs } = context
  const committed = new Map(
    (await fetchCommitted(client, group.groupId, null, { timeoutMs })).map((one) => [nameOf(one), one]),
  )
  return partitions.map((one, index) => {
    const found = committed.get(nameOf(one))
    const leaderEpoch = found === undefined || found.leaderEpoch < 0 ? null : found.leaderEpoch
    return {
      ...one,
      offset: found?.offset ?? null,
      leaderEpoch,
      end: ends[index]!.offset,
      lag: toolLagOf(found?.offset ?? starts[index]!.offset, ends[index]!),
    }
  })
}

async function offsetsAt(
  { client, timeoutMs }: Context,
  partitions: readonly TopicPartition[],
  time: number,
): Promise<readonly ListedOffset[]> {
  const answers = await listOffsets(
    client,
    partitions.map(({ topic, partition }) => ({ topic, partition, time })),
    { timeoutMs, withGaps: true },
  )
  return answers.map(({ value, error }) => {
    if (error !== null) throw error
    return value!
  })
}

function print({ options, terminal }: Context, group: string, rows: readonly Row[]): void {
  const widths = [
    Math.max(15, group.length),
    widthOf(
      rows.map(({ topic }) => topic),
      15,
    ),
    10,
  ]
  const line = (head: readonly string[], middle: readonly string[], lag: string): void => {
    const isVerbose = options.has('verbose')
    const cells = [
      ...head.map((value, index) => column(value, widths[index]!)),
      ...(isVerbose ? middle : []).map((value) => column(value, 15)),
    ]
    terminal.out(`${[...cells, isVerbose ? column(lag, 15) : lag].join(' ')}\n`)
  }
  line(['GROUP', 'TOPIC', 'PARTITION'], ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'], 'OFFSET-LAG')
  for (const { topic, partition, offset, leaderEpoch, end, lag } of rows) {
    line(
      [group, topic, String(partition)],
      [String(offset ?? '-'), String(leaderEpoch ?? '-'), String(end)],
      String(lag),
    )
  }
}
