import { commands } from '../../api/contracts.ts'
import type { TransactionList } from '../../api/contracts.ts'
import { request } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { formatPartitions } from '../../format/partitions.ts'
import { formatDuration } from '../../format/quantities.ts'
import { HangingCard } from './hanging-card.tsx'

type Transaction = TransactionList['transactions'][number]

function TerminateDialog({
  transaction: { transactionalId, partitions },
  onClose,
}: {
  transaction: Transaction
  onClose: () => void
}) {
  return (
    <ActionDialog
      title={`Abort the transaction of ${transactionalId}`}
      submitLabel="Abort"
      confirmName={transactionalId}
      command={commands.terminateTransaction(transactionalId)}
      run={() => request('POST', '/transactions/terminate', { transactionalId })}
      onClose={onClose}
    >
      <p>
        This aborts the open transaction in all its partitions ({formatPartitions(partitions)}) and fences its producer,
        which must then be restarted. Consumers with <code>read_committed</code> skip the aborted records and continue.
      </p>
    </ActionDialog>
  )
}

const COLUMNS: Column<Transaction>[] = [
  { title: 'Transactional ID', value: (row) => row.transactionalId },
  { title: 'State', width: 140, value: (row) => row.state, cell: (row) => <StateBadge state={row.state} /> },
  { title: 'Partitions', priority: 2, value: (row) => formatPartitions(row.partitions) },
  { title: 'Producer ID', width: 130, numeric: true, priority: 3, value: (row) => row.producerId },
  numberColumn('Coordinator', (row) => row.coordinator, { width: 110, priority: 3 }),
  numberColumn('Timeout', (row) => row.timeoutMs, { width: 90, priority: 2, format: formatDuration }),
  {
    title: 'Started',
    priority: 2,
    width: 110,
    numeric: true,
    value: (row) => row.startedAtMs,
    cell: (row) => <Ago ms={row.startedAtMs} />,
  },
  {
    title: 'Actions',
    hideTitle: true,
    width: 90,
    numeric: true,
    cell: (row) => (
      <ActionButton
        label="Abort"
        variant="danger"
        allowed={row.mayTerminate && row.state === 'Ongoing'}
        dialog={(close) => <TerminateDialog transaction={row} onClose={close} />}
      />
    ),
  },
]

export function TransactionsScreen() {
  const query = useResource<TransactionList>('/transactions')
  return (
    <ListPage
      title="Transactions"
      query={query}
      rows={(data) => data.transactions}
      columns={COLUMNS}
      rowKey={(row) => row.transactionalId}
      empty="There are no transactional IDs that you can see."
    >
      <HangingCard />
    </ListPage>
  )
}
