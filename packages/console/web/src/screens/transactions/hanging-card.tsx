import { commands } from '../../api/contracts.ts'
import type { HangingTransactions } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { Card } from '../../components/card.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { plural } from '../../format/quantities.ts'
import { TopicLink } from '../../navigation/topic-link.tsx'

type Hanging = HangingTransactions['transactions'][number]

/** The check reads the producers of every partition. */
const REFRESH_MS = 15_000

function AbortDialog({
  transaction: { topic, partition, startOffset, producerId, producerEpoch },
  onClose,
}: {
  transaction: Hanging
  onClose: () => void
}) {
  const body = { topic, partition, startOffset, producerId, producerEpoch }
  return (
    <ChangeDialog
      title={`Abort the hanging transaction in ${topic}-${partition}`}
      submitLabel="Abort"
      confirmName={topic}
      command={commands.abortTransaction(body)}
      method="POST"
      resource="/transactions/hanging/abort"
      body={body}
      onClose={onClose}
    />
  )
}

const COLUMNS: Column<Hanging>[] = [
  { title: 'Topic', value: (row) => row.topic, cell: (row) => <TopicLink topic={row.topic} /> },
  numberColumn('Partition', (row) => row.partition, { width: 90 }),
  numberColumn('Start offset', (row) => row.startOffset, { width: 130, priority: 2 }),
  { title: 'Producer ID', width: 130, numeric: true, priority: 3, value: (row) => row.producerId },
  {
    title: 'Last write',
    width: 120,
    numeric: true,
    priority: 2,
    value: (row) => row.lastTimestampMs,
    cell: (row) => <Ago ms={row.lastTimestampMs} />,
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
        clusterOperation="ALTER"
        dialog={(close) => <AbortDialog transaction={row} onClose={close} />}
      />
    ),
  },
]

export function HangingCard() {
  const { data, error } = useResource<HangingTransactions>('/transactions/hanging', REFRESH_MS)
  if (error !== null) return <p className="muted">Hanging transactions are unknown. {error.message}</p>
  if (data === undefined) return <p className="muted">Looking for hanging transactions…</p>
  const { transactions, uncheckedPartitions } = data
  const unchecked = uncheckedPartitions > 0 && ` The check skipped ${plural(uncheckedPartitions, 'offline partition')}.`
  if (transactions.length === 0)
    return <p className="muted">No transaction is hanging in the topics that you may read.{unchecked}</p>
  return (
    <Card title="Hanging transactions">
      <p className="card-body muted">
        These transactions are open in a partition but unknown to every coordinator. They block the last stable offset
        (LSO) until you abort them.{unchecked}
      </p>
      <DataTable
        label="Hanging transactions"
        rows={transactions}
        columns={COLUMNS}
        rowKey={(row) => `${row.topic} ${row.partition} ${row.startOffset}`}
        empty=""
      />
    </Card>
  )
}
