import { Link, useParams } from '@tanstack/react-router'
import { useClusterPermissions } from '../../api/cluster-permissions.ts'
import type { BrokerList, Overview } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { PageHeader } from '../../components/page-header.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { formatBytes } from '../../format/quantities.ts'
import { SettingsCard } from '../settings/settings-card.tsx'
import { BrokerActions, DrainButton } from './broker-actions.tsx'
import { shownState } from './shown-state.ts'
import { useBrokerModes } from './use-broker-modes.ts'

const columnsOf = (broker: number): Column<BrokerList['brokers'][number]['logDirs'][number]>[] => [
  {
    title: 'Log directory',
    wrap: true,
    value: (dir) => dir.path,
    cell: (dir) => (
      <>
        <code>{dir.path}</code> {dir.state !== 'online' && <StateBadge state={dir.state} />}
      </>
    ),
  },
  numberColumn('Log size', (dir) => dir.sizeBytes, { width: 100, format: formatBytes }),
  numberColumn('Disk free', (dir) => dir.usableBytes, { width: 100, format: formatBytes }),
  numberColumn('Disk size', (dir) => dir.totalBytes, { width: 110, priority: 2, format: formatBytes }),
  { title: 'Actions', hideTitle: true, width: 60, cell: (dir) => <DrainButton broker={broker} logDir={dir.path} /> },
]

export function BrokerScreen() {
  const { id } = useParams({ from: '/brokers/$id' })
  const can = useClusterPermissions()
  const list = useResource<BrokerList>('/brokers').data
  const broker = list?.brokers.find((one) => String(one.id) === id)
  const overview = useResource<Overview>('/overview').data
  const mode = useBrokerModes().get(Number(id))
  return (
    <>
      <PageHeader
        title={`Broker ${id}`}
        parent={<Link to="/brokers">Brokers</Link>}
        badges={
          broker && (
            <>
              <StateBadge state={shownState(broker, overview)} />
              {mode && <StateBadge state={mode} />}
              <span className="muted">
                {broker.host}:{broker.port}
              </span>
            </>
          )
        }
      >
        {broker && <BrokerActions broker={broker} mode={mode} />}
      </PageHeader>
      {broker && (
        <div className="card">
          <DataTable
            label="Log directories"
            rows={broker.logDirs}
            columns={columnsOf(broker.id)}
            rowKey={(dir) => dir.path}
            empty={
              list?.unreachableBrokers.includes(broker.id) === true
                ? `Broker ${id} did not respond, so its log directories are missing.`
                : 'The log directories require Describe on the cluster.'
            }
          />
        </div>
      )}
      <SettingsCard owner={{ type: 'broker', name: id }} canEdit={can('ALTER_CONFIGS')} />
    </>
  )
}
