import type { ClientList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { UnreachableBrokers } from '../../components/unreachable-brokers.tsx'

const COLUMNS: Column<ClientList['clients'][number]>[] = [
  { title: 'Client ID', value: (client) => client.clientId || null },
  {
    title: 'Software',
    value: (client) => `${client.softwareName} ${client.softwareVersion}`.replaceAll('unknown', '').trim() || null,
  },
  { title: 'Principal', priority: 2, value: (client) => client.principal },
  { title: 'Host', width: 140, priority: 2, value: (client) => client.host },
  { title: 'Listener', width: 140, priority: 3, value: (client) => client.listener },
  numberColumn('Broker', (client) => client.broker, { width: 70 }),
  numberColumn('Connections', (client) => client.connections, { width: 120, priority: 2 }),
]

export function ClientsScreen() {
  const query = useResource<ClientList>('/clients')
  return (
    <ListPage
      title="Clients"
      query={query}
      rows={(data) => data.clients}
      columns={COLUMNS}
      rowKey={(client) => JSON.stringify({ ...client, connections: 0 })}
      empty="No client is connected."
    >
      <UnreachableBrokers ids={query.data?.unreachableBrokers} omitted="some clients" />
    </ListPage>
  )
}
