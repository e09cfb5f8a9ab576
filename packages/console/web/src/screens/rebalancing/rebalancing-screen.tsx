import { Link } from '@tanstack/react-router'
import { commands } from '../../api/contracts.ts'
import type { Placement } from '../../api/contracts.ts'
import { request } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Card } from '../../components/card.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { BrokerLink } from '../../navigation/broker-link.tsx'
import { RecommissionButton } from '../brokers/broker-actions.tsx'
import { OperationCard } from './operation-card.tsx'
import { RebalanceButton } from './rebalance-button.tsx'

const CONTINUOUS = 'the cluster fills new brokers and rebuilds lost replicas automatically'

const MODE_COLUMNS: Column<Placement['modes'][number]>[] = [
  {
    title: 'Broker',
    cell: ({ broker, mode }) => (mode === 'decommissioned' ? `Broker ${broker}` : <BrokerLink id={broker} />),
  },
  { title: 'State', cell: ({ mode }) => <StateBadge state={mode} /> },
  {
    title: 'Actions',
    hideTitle: true,
    numeric: true,
    cell: ({ broker, mode }) => mode !== 'maintenance' && <RecommissionButton id={broker} />,
  },
]

function ContinuousCard({ isOn }: { isOn: boolean }) {
  const label = isOn ? 'Turn off' : 'Turn on'
  const toggle = (
    <ActionButton
      label={label}
      clusterOperation="ALTER_CONFIGS"
      dialog={(close) => (
        <ActionDialog
          title={`${label} continuous rebalancing`}
          submitLabel={label}
          command={commands.setContinuous(!isOn)}
          run={() => request('PUT', '/placement/continuous', { enabled: !isOn })}
          onClose={close}
        >
          <p>While continuous rebalancing is on, {CONTINUOUS}.</p>
        </ActionDialog>
      )}
    />
  )
  return (
    <Card title={`Continuous rebalancing is ${isOn ? 'on' : 'off'}`} actions={toggle}>
      <p className="card-body muted">While it is on, {CONTINUOUS}.</p>
    </Card>
  )
}

export function RebalancingScreen() {
  const query = useResource<Placement>('/placement', 1000)
  return (
    <>
      <PageHeader title="Rebalancing">{query.data && <RebalanceButton />}</PageHeader>
      <Loaded query={query}>
        {(placement) => (
          <>
            {placement.operation === null ? (
              <p className="card empty">
                No operation is running. To decommission a broker, drain a disk or start maintenance, open the{' '}
                <Link to="/brokers">broker</Link>.
              </p>
            ) : (
              <OperationCard operation={placement.operation} placement={placement} />
            )}
            {placement.modes.length > 0 && (
              <Card title="Brokers out of service">
                <DataTable
                  label="Brokers out of service"
                  rows={placement.modes}
                  columns={MODE_COLUMNS}
                  rowKey={(row) => row.broker}
                  empty=""
                />
              </Card>
            )}
            <ContinuousCard isOn={placement.isContinuous} />
          </>
        )}
      </Loaded>
    </>
  )
}
