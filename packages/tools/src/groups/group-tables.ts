/** The parts of `--describe` that the group tools share. */
import type { CommittedOffset, ListedOffset } from '@kavka/client'
import { comparePartitions, offsetsBetween } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { FITTED, tableText } from '../text/columns.ts'
import type { Column, Columns } from '../text/columns.ts'
import type { Terminal } from '../tool.ts'
import { printError } from './group-tool.ts'

/** Prints a table after an empty line. */
export function printTable<Row>(terminal: Terminal, rows: readonly Row[], columns: Columns<Row>): void {
  terminal.out(`\n${tableText(rows, columns)}`)
}

/** The first columns of a table with one row for each partition. */
export function partitionColumns(group: string): Column<TopicPartition>[] {
  return [
    ['GROUP', { min: Math.max(FITTED.min, group.length) }, () => group],
    ['TOPIC', FITTED, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
  ]
}

const REBALANCING = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']

/** Prints a notice for a dead, empty or rebalancing group. Returns false for a dead one, which gets no table. */
export function announceState(terminal: Terminal, type: 'Consumer' | 'Share', group: string, state: string): boolean {
  if (state === 'Dead') printError(terminal, `${type} group '${group}' does not exist.`)
  else if (state === 'Empty') terminal.err(`\n${type} group '${group}' has no active members.\n`)
  else if (REBALANCING.includes(state)) terminal.err(`\nWarning: ${type} group '${group}' is rebalancing.\n`)
  return state !== 'Dead'
}

/** Formats an assignment as `orders:0,1;payments:2`. */
export function assignmentText(assignment: readonly TopicPartition[] | null): string {
  const byTopic = Map.groupBy((assignment ?? []).toSorted(comparePartitions), ({ topic }) => topic)
  return (
    Array.from(byTopic, ([topic, all]) => `${topic}:${all.map(({ partition }) => partition).join()}`).join(';') || '-'
  )
}

/** As in Kafka's tools, the lag is negative for a committed offset beyond the end. */
export function toolLagOf(committed: number, end: Pick<ListedOffset, 'offset' | 'gaps'>): number {
  return committed > end.offset ? end.offset - committed : offsetsBetween(committed, end.offset, end.gaps)
}

export function leaderEpochOf(committed: CommittedOffset | undefined): number | null {
  return committed === undefined || committed.leaderEpoch < 0 ? null : committed.leaderEpoch
}
