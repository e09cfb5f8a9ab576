/** `--describe --offsets`: prints the committed offset, lag and owner of each partition. */
import { describeConsumerGroup, fetchCommitted, listOffsets, OffsetTime } from '@kavka/client'
import type { CommittedOffset, DescribedGroup, ListedOffset } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { comparePartitions, offsetsBetween } from '@kavka/protocol'
import { column, widthOf } from '../../text/columns.ts'
import { announceState, inNameOrder } from './group-state.ts'
import type { Context } from './context.ts'
import { groupIdsOf } from './list-groups.ts'

const MISSING = '-'
const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

interface Reader {
  readonly consumerId: string
  readonly host: string
  readonly clientId: string
}

interface Row extends Reader {
  readonly group: string
  readonly topic: string
  readonly partition: string
  readonly leaderEpoch: string
  readonly offset: string
  readonly end: string
  readonly lag: string
}

export async function describeOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const groups = []
  for (const groupId of inNameOrder(await groupIdsOf(context))) {
    const group = await describeConsumerGroup(client, groupId, { timeoutMs })
    groups.push({ group, rows: await rowsOf(context, group) })
  }
  for (const { group, rows } of groups) {
    if (announceState(group.groupId, group.state, rows.length, terminal)) print(rows, options.has('verbose'), context)
  }
}

async function rowsOf(context: Context, group: DescribedGroup): Promise<readonly Row[]> {
  const committed = new Map(
    (await fetchCommitted(context.client, group.groupId, null, { timeoutMs: context.timeoutMs })).map((one) => [
      keyOf(one),
      one,
    ]),
  )
  const rows: (readonly Row[])[] = []
  const read = new Set<string>()
  const busy = group.members
    .filter(({ assignment }) => assignment.length > 0)
    .toSorted((a, b) => b.assignment.length - a.assignment.length)
  for (const { memberId, host, clientId, assignment } of busy) {
    for (const one of assignment) read.add(keyOf(one))
    rows.push(
      await describePartitions(context, group.groupId, assignment, committed, { consumerId: memberId, host, clientId }),
    )
  }
  const unread = [...committed.values()].filter((one) => !read.has(keyOf(one)))
  rows.push(
    await describePartitions(context, group.groupId, unread, committed, {
      consumerId: MISSING,
      host: MISSING,
      clientId: MISSING,
    }),
  )
  return rows.flat()
}

async function describePartitions(
  { client, timeoutMs }: Context,
  group: string,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, CommittedOffset>,
  reader: Reader,
): Promise<readonly Row[]> {
  if (partitions.length === 0) return []
  await client.refresh([...new Set(partitions.map(({ topic }) => topic))], { timeoutMs })
  const led = partitions.filter((one) => (client.cluster.partition(one)?.leaderId ?? -1) >= 0)
  const answers = await listOffsets(
    client,
    led.map((one) => ({ topic: one.topic, partition: one.partition, time: OffsetTime.LATEST })),
    { timeoutMs, withGaps: true },
  )
  const ends = new Map(answers.map(({ item, value }) => [keyOf(item), value]))
  return partitions.toSorted(comparePartitions).map((one) => {
    const found = committed.get(keyOf(one))
    const end = ends.get(keyOf(one)) ?? null
    return {
      ...reader,
      group,
      topic: one.topic,
      partition: String(one.partition),
      leaderEpoch: found === undefined || found.leaderEpoch < 0 ? MISSING : String(found.leaderEpoch),
      offset: String(found?.offset ?? MISSING),
      end: String(end?.offset ?? MISSING),
      lag: found === undefined || end === null ? MISSING : String(toolLagOf(found.offset, end)),
    }
  })
}

/** As in Kafka's tools, the lag is negative for a committed offset beyond the end. */
export function toolLagOf(committed: number, end: ListedOffset): number {
  return committed > end.offset ? end.offset - committed : offsetsBetween(committed, end.offset, end.gaps)
}

function print(rows: readonly Row[], isVerbose: boolean, { terminal }: Context): void {
  const widths = {
    group: widthOf(
      rows.map(({ group }) => group),
      15,
    ),
    topic: widthOf(
      rows.map(({ topic }) => topic),
      15,
    ),
    consumerId: widthOf(
      rows.map(({ consumerId }) => consumerId),
      15,
    ),
    host: widthOf(
      rows.map(({ host }) => host),
      15,
    ),
  }
  const titles: Row = {
    group: 'GROUP',
    topic: 'TOPIC',
    partition: 'PARTITION',
    leaderEpoch: 'LEADER-EPOCH',
    offset: 'CURRENT-OFFSET',
    end: 'LOG-END-OFFSET',
    lag: 'LAG',
    consumerId: 'CONSUMER-ID',
    host: 'HOST',
    clientId: 'CLIENT-ID',
  }
  for (const row of [titles, ...rows]) {
    const offsets = [...(isVerbose ? [row.leaderEpoch] : []), row.offset, row.end, row.lag].map((value) =>
      column(value, 15),
    )
    terminal.out(
      `\n${[
        column(row.group, widths.group),
        column(row.topic, widths.topic),
        column(row.partition, 10),
        ...offsets,
        column(row.consumerId, widths.consumerId),
        column(row.host, widths.host),
        row.clientId,
      ].join(' ')}`,
    )
  }
  terminal.out('\n')
}
