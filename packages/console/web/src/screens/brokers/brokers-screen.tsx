import type { BrokerList, Overview } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { UnreachableBrokers } from '../../components/unreachable-brokers.tsx'
import { formatBytes } from '../../format/quantities.ts'
import { BrokerLink } from '../../navigation/broker-link.tsx'
import { RebalanceButton } from '../rebalancing/rebalance-button.tsx'
import { ElectLeadersButton } from './elect-leaders-button.tsx'
import { shownState } from './shown-state.ts'
import { useBrokerModes } from './use-broker-modes.ts'
import type { BrokerMode } from './use-broker-modes.ts'

const COLUMNS: Column<
  Omit<BrokerList['brokers'][number], 'state'> & { readonly state: string; readonly mode: BrokerMode | undefined }
>[] = [
  { title: 'Broker', value: (broker) => broker.id, cell: ({ id }) => <BrokerLink id={id} /> },
  {
    title: 'State',
    value: ({ state, mode = '' }) => `${state} ${mode}`,
    cell: ({ state, mode }) => (
      <span className="inline">
        <StateBadge state={state} />
        {mode && <StateBadge state={mode} />}
      </span>
    ),
  },
  { title: 'Address', width: 260, priority: 2, value: (broker) => `${broker.host}:${broker.port}` },
  { title: 'Rack', priority: 3, value: (broker) => broker.rack },
  numberColumn('Leaders', (broker) => broker.leaders),
  numberColumn('Replicas', (broker) => broker.replicas, { priority: 2 }),
  numberColumn(
    'Log size',
    ({ logDirs }) => (logDirs.length === 0 ? null : logDirs.reduce((sum, dir) => sum + dir.sizeBytes, 0)),
    { format: formatBytes },
  ),
]

export function BrokersScreen() {
  const query = useResource<BrokerList>('/brokers')
  const overview = useResource<Overview>('/overview').data
  const modes = useBrokerModes()
  return (
    <ListPage
      title="Brokers"
      query={query}
      rows={(data) =>
        data.brokers.map((broker) => ({ ...broker, state: shownState(broker, overview), mode: modes.get(broker.id) }))
      }
      columns={COLUMNS}
      rowKey={(broker) => broker.id}
      empty="No broker is registered."
      actions={
        <>
          <ElectLeadersButton />
          <RebalanceButton />
        </>
      }
    >
      <UnreachableBrokers ids={query.data?.unreachableBrokers} omitted="some log sizes" />
    </ListPage>
  )
}
