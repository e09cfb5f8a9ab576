/** Plans and progress as text. */
import { formatDuration } from '@kavka/kernel'
import type { PlacementOperation, PlacementPlanReport, PlacementProgress, PlacementStatusReport } from '@kavka/protocol'
import { paragraphs, table } from '../../output/table.ts'
import { formatSize } from '../../units.ts'

/** `--json` has all of them. */
const MOVES_SHOWN_MAX = 10

export function isEmptyPlan({ moves, diskMoves, settings }: PlacementPlanReport): boolean {
  return moves.length + diskMoves.length + settings.length === 0
}

export function planText(plan: PlacementPlanReport, throttleBytesPerSecond: number): string {
  const brokers = plan.brokers.map(({ id, rack, before, after }) => [
    id,
    rack,
    change(before.replicas, after.replicas),
    change(before.leaders, after.leaders),
    change(formatSize(before.bytes), formatSize(after.bytes)),
  ])
  const moves = [
    ...plan.moves
      .toSorted((a, b) => b.bytes - a.bytes)
      .map((one) => ({ ...one, from: one.from.join(), to: one.to.join() })),
    ...plan.diskMoves.map((one) => ({ ...one, from: `${one.broker}:${one.from}`, to: `${one.broker}:${one.to}` })),
  ]
  const rows = moves
    .slice(0, MOVES_SHOWN_MAX)
    .map((one) => [`${one.topic}-${one.partition}`, one.from, one.to, formatSize(one.bytes)])
  const more =
    moves.length > rows.length ? `… and ${moves.length - rows.length} more (--dry-run --json lists all)\n` : ''
  const bytes = formatSize(moves.reduce((sum, one) => sum + one.bytes, 0))
  const reordered = plan.moves.filter(({ from, to }) => from.toSorted().join() === to.toSorted().join()).length
  const time = formatDuration(Math.ceil(plan.bottleneckBytes / throttleBytesPerSecond) * 1_000)
  const notes = [
    moves.length > 0 &&
      `${moves.length} move(s)${reordered > 0 ? `, of which ${reordered} only change the leader` : ''}; ${bytes} to copy, at least ${time} at ${formatSize(throttleBytesPerSecond)}/s per broker.`,
    ...plan.settings.map(({ topic, name, value }) => `Then sets ${name}=${value} for ${topic ?? 'the cluster'}.`),
    ...plan.warnings.map((warning) => `Warning: ${warning}`),
  ].filter((note) => note !== false)
  return paragraphs(
    table(['BROKER', 'RACK', 'REPLICAS', 'LEADERS', 'SIZE'], brokers),
    rows.length > 0 && table(['PARTITION', 'FROM', 'TO', 'TO COPY'], rows) + more,
    notes.length > 0 && `${notes.join('\n')}\n`,
  )
}

export function titleOf({ type, brokers, topics, replicationFactor, isAutomatic }: PlacementOperation): string {
  if (type === 'rebalance') return isAutomatic ? 'automatic rebalance' : 'rebalance'
  if (type !== 'replication-factor') return `${type} of broker ${brokers.join(', ')}`
  const which = topics === null ? 'all topics' : topics.length === 1 ? topics[0] : `${topics.length} topics`
  return `change of ${which} to replication factor ${replicationFactor}`
}

export function progressText(operation: PlacementOperation, progress: PlacementProgress | null): string {
  const { state, movesDone, bytesDone, startedAtMs, endedAtMs } = operation
  if (state !== 'running') {
    const time = formatDuration(endedAtMs - startedAtMs)
    return `${state} after ${time}: ${movesDone} move(s), ${formatSize(bytesDone)}`
  }
  if (progress === null) return 'planning'
  const { movesLeft, bytesLeft, secondsLeft, stall } = progress
  const moves = `${movesDone} of ${movesDone + movesLeft} moves done`
  if (stall !== null) return `${moves}; stalled: ${stall.message}`
  return `${moves}, ${formatSize(bytesLeft)} left${secondsLeft === null ? '' : `, about ${formatDuration(secondsLeft * 1_000)}`}`
}

export function statusText(status: PlacementStatusReport): string {
  const { operation, progress, runner, modes, throttleBytesPerSecond, isContinuous } = status
  const ofOperation =
    operation === null
      ? []
      : [
          ['started', new Date(operation.startedAtMs).toISOString()],
          ['progress', progressText(operation, progress)],
          ...(operation.state === 'running' ? [['run by', runner === null ? null : `broker ${runner}`]] : []),
        ]
  return table(
    ['OPERATION', operation === null ? 'none' : titleOf(operation)],
    [
      ...ofOperation,
      ['throttle', `${formatSize(throttleBytesPerSecond)}/s per broker`],
      ['continuous', isContinuous ? 'on' : 'off'],
      ...modes.map(({ broker, mode }) => [`broker ${broker}`, mode]),
    ],
  )
}

function change(before: string | number | null, after: string | number | null): string {
  return before === after ? String(before) : `${before} → ${after}`
}
