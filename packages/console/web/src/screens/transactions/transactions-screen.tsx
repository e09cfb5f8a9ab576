import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { TransactionList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { PartialListNotice } from '../../components/partial-list-notice.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { formatPartitions } from '../../format/partitions.ts'
import { formatDuration } from '../../format/quantities.ts'
import { HangingCard } from './hanging-card.tsx'

type Transaction = TransactionList['transactions'][number]

function TerminateDialog({ transaction, onClose }: { transaction: Transaction; onClose: () => void }) {
  // The row is refreshed while the dialog is open, and can then show a later transaction.
  const [{ transactionalId, producerId, producerEpoch, startedAtMs }] = useState(transaction)
  return (
    <ChangeDialog
      title={`Abort the transaction of ${transactionalId}`}
      submitLabel="Abort"
      confirmName={transactionalId}
      command={commands.terminateTransaction(transactionalId)}
      method="POST"
      resource="/transactions/terminate"
      body={{ transactionalId, producerId, producerEpoch, startedAtMs: startedAtMs ?? undefined }}
      onClose={onClose}
    />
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
      empty={
        query.data?.incomplete === true
          ? 'No transactional ID was reported.'
          : 'There are no transactional IDs that you can see.'
      }
    >
      <PartialListNotice list={query.data} what="transactions" />
      <HangingCard />
    </ListPage>
  )
}
