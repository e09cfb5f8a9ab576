import { Plus, X } from 'lucide-react'
import { commands } from '../../api/contracts.ts'
import type { ReassignmentList } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { TopicLink } from '../../navigation/topic-link.tsx'
import { ReassignDialog } from './reassign-dialog.tsx'

export function ReassignmentsScreen() {
  const query = useResource<ReassignmentList>('/reassignments', 2000)
  const bootstrap = useBootstrap()
  const columns: Column<ReassignmentList['reassignments'][number]>[] = [
    {
      title: 'Topic',
      value: (row) => row.topic,
      cell: (row) => <TopicLink topic={row.topic} />,
      phoneDetail: (row) => (
        <small className="muted">
          {[...row.adding.map((id) => `+${id}`), ...row.removing.map((id) => `−${id}`)].join(' ')}
        </small>
      ),
    },
    { title: 'Partition', width: 110, value: (row) => row.partition },
    { title: 'Replicas', priority: 2, value: (row) => row.replicas.join(', ') },
    { title: 'Adding', priority: 2, value: (row) => row.adding.join(', ') || null },
    { title: 'Removing', priority: 2, value: (row) => row.removing.join(', ') || null },
    {
      title: 'Actions',
      hideTitle: true,
      width: 60,
      cell: ({ topic, partition }) => {
        const title = `Cancel the reassignment of ${topic}-${partition}`
        const body = { topic, partition, replicas: null }
        return (
          <ActionButton
            label={title}
            icon={X}
            variant="quiet"
            clusterOperation="ALTER"
            dialog={(close) => (
              <ChangeDialog
                title={title}
                submitLabel="Cancel reassignment"
                command={commands.reassign(body, bootstrap)}
                method="POST"
                resource="/reassignments"
                body={body}
                onClose={close}
              >
                <p>The partition returns to its original replicas.</p>
              </ChangeDialog>
            )}
          />
        )
      },
    },
  ]
  const start = (
    <ActionButton
      label="Reassign partition"
      icon={Plus}
      variant="primary"
      clusterOperation="ALTER"
      dialog={(close) => <ReassignDialog onClose={close} />}
    />
  )
  return (
    <ListPage
      title="Reassignments"
      query={query}
      rows={(data) => data.reassignments}
      columns={columns}
      rowKey={(row) => `${row.topic}-${row.partition}`}
      empty="No reassignment is in progress."
      actions={start}
    />
  )
}
