import { Plus } from 'lucide-react'
import type { TopicList, TopicSummary } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { Checkbox } from '../../components/checkbox.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { FilterInput } from '../../components/filter-input.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { sizeColumns } from '../../components/table/size-columns.ts'
import { formatRate, plural, formatTopicLag } from '../../format/quantities.ts'
import { TopicLink } from '../../navigation/topic-link.tsx'
import { useFilter } from '../../navigation/use-filter.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { TopicBadges } from '../topic/topic-badges.tsx'
import { UnresponsiveNotice } from '../topic/unresponsive-notice.tsx'
import { CreateTopicDialog } from './create-topic-dialog.tsx'

const columnsOf = (isTiered: boolean): Column<TopicSummary>[] => [
  {
    title: 'Name',
    value: (topic) => topic.name,
    cell: (topic) => (
      <span className="inline">
        <TopicLink topic={topic.name} />
        <TopicBadges topic={topic} />
      </span>
    ),
  },
  numberColumn('Partitions', (topic) => topic.partitions, { width: 95, priority: 2 }),
  numberColumn('Replicas', (topic) => topic.replicationFactor, { width: 90, priority: 3 }),
  numberColumn('Records', (topic) => topic.records, { width: 130, priority: 3 }),
  ...sizeColumns<TopicSummary>(isTiered, { width: 90 }),
  numberColumn('Rate', (topic) => topic.recordsInPerSec, { width: 90, priority: 2, format: formatRate }),
  { title: 'Lag', width: 100, numeric: true, value: (topic) => topic.lag, cell: formatTopicLag },
  {
    title: 'Last record',
    width: 130,
    priority: 2,
    numeric: true,
    value: (topic) => topic.lastRecordMs,
    cell: (topic) => <Ago ms={topic.lastRecordMs} />,
  },
]

export function TopicsScreen() {
  const query = useResource<TopicList>('/topics', 5000)
  const [{ internal, q }, setUrl] = useUrlState()
  const matches = useFilter()
  const rows =
    query.data?.topics.filter((topic) => (internal === 'true' || !topic.internal) && matches(topic.name)) ?? []
  return (
    <>
      <PageHeader
        title="Topics"
        badges={
          query.data && (
            <span className="muted" role="status">
              {plural(rows.length, 'topic')}
            </span>
          )
        }
      >
        <ActionButton
          label="Create topic"
          icon={Plus}
          variant="primary"
          dialog={(close) => <CreateTopicDialog onClose={close} />}
        />
      </PageHeader>
      <div className="row">
        <FilterInput label="Filter topics" />
        <Checkbox
          label="Show internal"
          checked={internal === 'true'}
          onChange={(checked) => setUrl({ internal: checked ? 'true' : '' })}
        />
      </div>
      <UnresponsiveNotice brokers={query.data?.unresponsiveBrokers ?? []} />
      <Loaded query={query}>
        {() => (
          <div className="card">
            <DataTable
              label="Topics"
              rows={rows}
              columns={columnsOf(rows.some((topic) => topic.remoteBytes !== undefined))}
              order="Name"
              rowKey={(topic) => topic.name}
              empty={q ? 'No topic matches the filter.' : 'There are no topics that you can see.'}
            />
          </div>
        )}
      </Loaded>
    </>
  )
}
