import { Trash2, Undo2 } from 'lucide-react'
import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { Trash, TrashedTopic } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { Badge } from '../../components/badge.tsx'
import { CodeText } from '../../components/code-text.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { sizeColumns } from '../../components/table/size-columns.ts'
import { formatDuration } from '../../format/quantities.ts'
import { RestoreDialog } from './restore-dialog.tsx'

/** The latest time that a Date can hold. */
const NEVER_MS = 8.64e15

function Status({ topic: { restore, incompletePartitions, problem } }: { topic: TrashedTopic }) {
  if (restore !== null)
    return <Badge tone="info">{restore.openTransactions > 0 ? 'Waiting for transactions' : 'Restoring'}</Badge>
  if (problem !== null) return <Badge tone="danger">Restore failed</Badge>
  return incompletePartitions > 0 ? <Badge tone="warning">Incomplete</Badge> : <Badge tone="good">Restorable</Badge>
}

function PurgeDialog({ topic, onClose }: { topic: TrashedTopic; onClose: () => void }) {
  return (
    <ChangeDialog
      title={`Purge ${topic.name}`}
      submitLabel="Purge"
      confirmName={topic.name}
      command={commands.purgeTopic(topic)}
      method="DELETE"
      resource={path`/trash/${topic.topicId}`}
      onClose={onClose}
    />
  )
}

const columnsOf = (onRestore: (topic: TrashedTopic) => void, isTiered: boolean): Column<TrashedTopic>[] => [
  { title: 'Topic', value: (row) => row.name, phoneDetail: (row) => <Status topic={row} /> },
  { title: 'Status', width: 130, priority: 2, cell: (row) => <Status topic={row} /> },
  numberColumn('Partitions', (row) => row.partitions, { width: 100, priority: 3 }),
  ...sizeColumns<TrashedTopic>(isTiered, { width: 100, priority: 2 }),
  {
    title: 'Deleted',
    width: 120,
    numeric: true,
    value: (row) => row.deletedAtMs,
    cell: (row) => <Ago ms={row.deletedAtMs} />,
  },
  {
    title: 'Expires',
    width: 120,
    priority: 2,
    numeric: true,
    value: (row) => row.expiresAtMs,
    cell: (row) => (row.expiresAtMs > NEVER_MS ? 'Never' : <Ago ms={row.expiresAtMs} />),
  },
  {
    title: 'Actions',
    hideTitle: true,
    width: 90,
    numeric: true,
    cell: (row) => (
      <span className="inline">
        <ActionButton
          label={`Restore ${row.name}`}
          icon={Undo2}
          variant="quiet"
          allowed={row.mayDelete && row.restore === null}
          onOpen={() => onRestore(row)}
        />
        <ActionButton
          label={`Purge ${row.name}`}
          icon={Trash2}
          variant="quiet"
          allowed={row.mayDelete}
          dialog={(close) => <PurgeDialog topic={row} onClose={close} />}
        />
      </span>
    ),
  },
]

export function TrashScreen() {
  const query = useResource<Trash>('/trash')
  // The screen holds this dialog, because a restored topic loses its row before the result is shown.
  const [restoring, setRestoring] = useState<TrashedTopic | null>(null)
  const { disabledReason, retentionMs } = query.data ?? {}
  return (
    <>
      <ListPage
        title="Trash"
        query={query}
        rows={(data) => data.topics}
        columns={columnsOf(setRestoring, query.data?.topics.some(({ remoteBytes }) => remoteBytes > 0) ?? false)}
        order="-Deleted"
        rowKey={(row) => row.topicId}
        empty="The trash has no topics that you can see."
      >
        {disabledReason ? (
          <Notice tone="warning" title="Deleted topics cannot be restored">
            <p>
              <CodeText text={`${disabledReason}.`} />
            </p>
          </Notice>
        ) : (
          <p className="muted">
            Deleted topics stay here for {formatDuration(retentionMs)}, or until a broker needs the disk space.
          </p>
        )}
      </ListPage>
      {restoring !== null && (
        <RestoreDialog
          topic={query.data?.topics.find(({ topicId }) => topicId === restoring.topicId) ?? restoring}
          onClose={() => setRestoring(null)}
        />
      )}
    </>
  )
}
