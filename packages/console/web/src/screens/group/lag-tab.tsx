import type { GroupDetail } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { Card } from '../../components/card.tsx'
import { COLORS } from '../../components/charts/chart-options.ts'
import { TimeChart } from '../../components/charts/time-chart.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { formatCompact, formatLag, formatSeconds } from '../../format/quantities.ts'
import { TopicLink } from '../../navigation/topic-link.tsx'

type Row = GroupDetail['partitions'][number]
const keyOf = ({ topic, partition }: Pick<Row, 'topic' | 'partition'>) => `${topic}-${partition}`

export function LagTab({ group: { type, history, partitions, members, diagnosis } }: { group: GroupDetail }) {
  const isShare = type === 'share'
  const clients = new Map(members.map((member) => [member.id, member.clientId]))
  // If a cause affects every lagging partition, no individual partition is highlighted.
  const lagging = partitions.filter(({ lag }) => lag !== 0)
  const blamed = new Set(
    diagnosis !== null && diagnosis.partitions.length < lagging.length ? diagnosis.partitions.map(keyOf) : [],
  )
  const columns: Column<Row>[] = [
    {
      title: 'Topic',
      value: keyOf,
      cell: (row) => (
        <span className="inline">
          <TopicLink topic={row.topic} />
          {blamed.has(keyOf(row)) && <Badge tone="warning">Affected</Badge>}
        </span>
      ),
    },
    numberColumn('Partition', (row) => row.partition, { width: 80 }),
    numberColumn(isShare ? 'Start offset' : 'Committed', (row) => row.committedOffset, { width: 130, priority: 2 }),
    numberColumn('End offset', (row) => row.endOffset, { width: 130, priority: 3 }),
    {
      title: 'Lag',
      width: 90,
      numeric: true,
      value: (row) => row.lag,
      cell: (row) =>
        formatLag({ uncommittedPartitions: Number(row.committedOffset === null && row.endOffset !== 0) }, row.lag),
    },
    numberColumn('Time lag', (row) => row.lagSeconds, { width: 100, priority: 2, format: formatSeconds }),
    isShare
      ? numberColumn('In flight', (row) => row.inFlight, { width: 90 })
      : {
          title: 'Consumer',
          width: 180,
          priority: 3,
          value: (row) => row.memberId && (clients.get(row.memberId) ?? row.memberId),
        },
  ]
  return (
    <>
      {history.length > 1 && history.some(({ lag }) => lag > 0) && (
        <Card title="Lag over time">
          <div className="card-body">
            <TimeChart
              label="Lag in records"
              height={140}
              timesMs={history.map((point) => point.timeMs)}
              series={[{ label: 'Lag', color: COLORS.amber, values: history.map((point) => point.lag) }]}
              format={formatCompact}
            />
          </div>
        </Card>
      )}
      <div className="card">
        <DataTable
          label="Partitions"
          rows={partitions}
          columns={columns}
          order="Topic"
          rowKey={keyOf}
          empty="The group has no assigned partitions and no committed offsets."
        />
      </div>
    </>
  )
}
