import type { OperationPlan } from '../../api/contracts.ts'
import { CodeText } from '../../components/code-text.tsx'
import { Notice } from '../../components/notice.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { formatByteRate, formatBytes, formatCount, formatSeconds, plural } from '../../format/quantities.ts'

type Broker = OperationPlan['brokers'][number]

interface Move {
  readonly name: string
  readonly from: string
  readonly to: string
  readonly bytes: number
}

function changeColumn(title: string, key: keyof Broker['before'], format: (value: number) => string): Column<Broker> {
  const cell = (broker: Broker) => [...new Set([format(broker.before[key]), format(broker.after[key])])].join(' → ')
  return { title, numeric: true, cell }
}

const BROKER_COLUMNS: Column<Broker>[] = [
  { title: 'Broker', width: 70, cell: (broker) => broker.id },
  { title: 'Rack', priority: 2, cell: (broker) => broker.rack ?? '–' },
  changeColumn('Replicas', 'replicas', formatCount),
  { ...changeColumn('Leaders', 'leaders', formatCount), priority: 2 },
  changeColumn('Size', 'bytes', formatBytes),
]

const MOVE_COLUMNS: Column<Move>[] = [
  { title: 'Partition', value: (move) => move.name },
  { title: 'From', value: (move) => move.from },
  { title: 'To', value: (move) => move.to },
  numberColumn('To copy', (move) => move.bytes, { width: 100, format: formatBytes }),
]

export function isEmptyPlan({ moves, diskMoves, settings }: OperationPlan): boolean {
  return moves.length + diskMoves.length + settings.length === 0
}

function Messages({ tone, title, texts }: { tone: 'danger' | 'warning'; title: string; texts: readonly string[] }) {
  if (texts.length === 0) return null
  return (
    <Notice tone={tone} title={title}>
      {texts.map((text) => (
        <p key={text}>
          <CodeText text={text} />
        </p>
      ))}
    </Notice>
  )
}

export function PlanView({ plan, throttleBytesPerSecond }: { plan: OperationPlan; throttleBytesPerSecond: number }) {
  if (plan.problems.length > 0)
    return <Messages tone="danger" title="The operation cannot start" texts={plan.problems} />
  const moves = [
    ...plan.moves.map((move) => ({ ...move, from: move.from.join(', '), to: move.to.join(', ') })),
    ...plan.diskMoves.map((move) => ({
      ...move,
      from: `${move.broker}:${move.from}`,
      to: `${move.broker}:${move.to}`,
    })),
  ].map((move): Move => ({ ...move, name: `${move.topic}-${move.partition}` }))
  const bytes = moves.reduce((sum, move) => sum + move.bytes, 0)
  const time = formatSeconds(Math.ceil(plan.bottleneckBytes / throttleBytesPerSecond))
  const duration = bytes === 0 ? '' : `, at least ${time} at ${formatByteRate(throttleBytesPerSecond)}`
  return (
    <section className="stack" aria-label="Plan">
      <Notice
        tone="info"
        title={
          moves.length === 0
            ? 'No replica needs to move'
            : `${plural(moves.length, 'move')}: ${formatBytes(bytes)} to copy${duration}`
        }
      >
        {!plan.isSettled && <p>The operation also waits for the reassignments in progress.</p>}
        {plan.settings.map(({ topic, name, value }) => (
          <p key={`${topic} ${name}`}>
            Then sets{' '}
            <code>
              {name}={value}
            </code>{' '}
            for {topic ?? 'the cluster'}.
          </p>
        ))}
      </Notice>
      <Messages tone="warning" title={plan.warnings.length === 1 ? 'Warning' : 'Warnings'} texts={plan.warnings} />
      <div className="card">
        <DataTable
          label="Brokers after the operation"
          rows={plan.brokers}
          columns={BROKER_COLUMNS}
          rowKey={(broker) => broker.id}
          empty="No broker is registered."
        />
      </div>
      {moves.length > 0 && (
        <details>
          <summary>All moves</summary>
          <div className="card">
            <DataTable
              label="Moves"
              rows={moves}
              columns={MOVE_COLUMNS}
              order="-To copy"
              rowKey={(move) => `${move.name} ${move.from}`}
              empty=""
            />
          </div>
        </details>
      )}
    </section>
  )
}
