import type { Top } from '../../api/contracts.ts'
import { withQuery } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Card } from '../../components/card.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { Notice } from '../../components/notice.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { SelectField } from '../../components/select-field.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { formatByteRate, formatRate } from '../../format/quantities.ts'
import { TopicLink } from '../../navigation/topic-link.tsx'
import { useUrlState } from '../../navigation/use-url-state.ts'

type User = NonNullable<Top['users']>[number]
type Topic = Top['topics'][number]

const ORDERS = [
  ['load', 'Bytes and requests'],
  ['in', 'Bytes in'],
  ['out', 'Bytes out'],
  ['count', 'Requests or records'],
] as const

// The server selects and orders the rows, so the columns have no sort keys.
const BYTES: Column<User | Topic>[] = [
  { title: 'In', width: 110, numeric: true, cell: (row) => formatByteRate(row.bytesInPerSecond) },
  { title: 'Out', width: 110, numeric: true, cell: (row) => formatByteRate(row.bytesOutPerSecond) },
]
const COUNT = { width: 110, numeric: true, priority: 2 } as const
const USER: Column<User> = { title: 'User', cell: (row) => row.user }
const REQUESTS: Column<User> = { ...COUNT, title: 'Requests', cell: (row) => formatRate(row.requestsPerSecond) }
const TOPIC: Column<Topic> = { title: 'Topic', cell: (row) => <TopicLink topic={row.topic} /> }
const RECORDS: Column<Topic> = { ...COUNT, title: 'Records in', cell: (row) => formatRate(row.recordsInPerSecond) }
const CLIENTS: Column<NonNullable<Top['clients']>[number]>[] = [
  { title: 'Client ID', cell: (row) => row.clientId || '–' },
  { ...USER, priority: 2 },
  { title: 'Host', priority: 3, cell: (row) => row.host },
  REQUESTS,
]
const PARTITIONS: Column<Top['partitions'][number]>[] = [
  TOPIC,
  { title: 'Partition', width: 90, numeric: true, cell: (row) => row.partition },
  RECORDS,
]

function Ranking<Row extends User | Topic>(props: { title: string; rows: readonly Row[]; columns: Column<Row>[] }) {
  const { title, rows, columns } = props
  return (
    <Card title={title}>
      <DataTable<Row>
        label={title}
        rows={rows}
        columns={[...columns, ...BYTES]}
        rowKey={(row) => rows.indexOf(row)}
        empty="No traffic."
      />
    </Card>
  )
}

export function TopScreen() {
  const [{ sort = 'load' }, setUrl] = useUrlState()
  const query = useResource<Top>(withQuery('/top', { sort }), 2000)
  return (
    <>
      <PageHeader title="Top">
        <SelectField<string> label="Rank by" value={sort} options={ORDERS} onChange={(by) => setUrl({ sort: by })} />
      </PageHeader>
      <Loaded query={query}>
        {({ clients, users, topics, partitions, missingBrokers }) => (
          <>
            {missingBrokers.map(({ broker, reason }) => (
              <Notice key={broker} tone="warning" title={`The traffic of broker ${broker} is missing: ${reason}.`} />
            ))}
            {clients === null && <Notice tone="neutral" title="Clients and users require Describe on the cluster." />}
            {clients && <Ranking title="Clients" rows={clients} columns={CLIENTS} />}
            {users && <Ranking title="Users" rows={users} columns={[USER, REQUESTS]} />}
            <Ranking title="Topics" rows={topics} columns={[TOPIC, RECORDS]} />
            <Ranking title="Partitions" rows={partitions} columns={PARTITIONS} />
          </>
        )}
      </Loaded>
    </>
  )
}
