import type { Forward } from './operator.ts'
import type { Callback } from './stateless.ts'
import { type PreviousDemand, rowOf, type TableReader } from './tables.ts'
import type { TaskOperator, TaskServices } from './task-services.ts'
import { userResult } from './user-result.ts'

interface JoinWithTable {
  /** The label of the join's metrics. */
  readonly name: string
  readonly right: TableReader
  readonly joiner: Callback
  /** Whether the left side has a result without a match. */
  readonly isLeft: boolean
}

/** Only a join with a global table has `keySelector`, which chooses the row. */
export function streamTableJoin({ name, right, joiner, isLeft }: JoinWithTable, keySelector?: Callback): TaskOperator {
  return (context, forward) => {
    const read = right(context)
    const counts = context.joinCounts(name)
    return (key, value, timestamp) => {
      const rowKey = keySelector === undefined || value === null ? key : userResult(keySelector(key, value))
      if (rowKey === null && !isLeft) return context.dropped('null-key')
      if (value === null) return context.dropped('null-value')
      const row = rowKey === null ? undefined : read(rowKey)
      if (row === undefined) counts.misses++
      else counts.matches++
      if (row !== undefined || isLeft) forward(key, userResult(joiner(value, row?.value ?? null, key)), timestamp)
    }
  }
}

export interface TableJoin extends JoinWithTable {
  readonly left: TableReader
  /** Whether the right side also has a result without a match. Implies `isLeft`. */
  readonly isOuter: boolean
}

function joined({ joiner, isLeft, isOuter }: TableJoin, key: unknown, left: unknown, right: unknown): unknown {
  const hasResult = left === null ? isOuter && right !== null : isLeft || right !== null
  return hasResult ? userResult(joiner(left, right, key)) : null
}

export function joinedReader(join: TableJoin): TableReader {
  return (context) => {
    const readLeft = join.left(context)
    const readRight = join.right(context)
    return (key) => {
      const left = readLeft(key)
      if (left === undefined && !join.isOuter) return undefined
      const right = readRight(key)
      return rowOf(
        joined(join, key, left?.value ?? null, right?.value ?? null),
        Math.max(left?.timestamp ?? -1, right?.timestamp ?? -1),
      )
    }
  }
}

export function tableTableJoin(join: TableJoin, demand: PreviousDemand) {
  return (context: TaskServices, forward: Forward): { left: Forward; right: Forward } => {
    const counts = context.joinCounts(join.name)
    const side = (otherTable: TableReader, emitsUnmatched: boolean, resultOf: Callback): Forward => {
      const read = otherTable(context)
      return (key, value, timestamp, previous) => {
        const row = read(key)
        if (value !== null) counts[row === undefined ? 'misses' : 'matches']++
        if (row === undefined && (!emitsUnmatched || (value === null && previous === null))) return
        const other = row?.value ?? null
        const result = resultOf(key, value, other)
        const before = demand.needsPrevious ? resultOf(key, previous, other) : null
        forward(key, result, Math.max(timestamp, row?.timestamp ?? -1), before)
      }
    }
    return {
      left: side(join.right, join.isLeft, (key, value, other) => joined(join, key, value, other)),
      right: side(join.left, join.isOuter, (key, value, other) => joined(join, key, other, value)),
    }
  }
}
