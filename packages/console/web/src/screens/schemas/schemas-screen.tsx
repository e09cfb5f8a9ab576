import { Link } from '@tanstack/react-router'
import { Plus } from 'lucide-react'
import type { SubjectList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { SCHEMA_TYPE_NAMES } from '../../format/schema-types.ts'
import { RegisterDialog } from './register-dialog.tsx'

const REFRESH_MS = 10_000

const COLUMNS: Column<SubjectList['subjects'][number]>[] = [
  {
    title: 'Subject',
    value: (row) => row.subject,
    cell: ({ subject }) => (
      <Link to="/schemas/$subject" params={{ subject }} title={subject}>
        {subject}
      </Link>
    ),
  },
  { title: 'Type', width: 130, value: (row) => SCHEMA_TYPE_NAMES[row.schemaType] },
  numberColumn('Version', (row) => row.version, { width: 100, format: String }),
  numberColumn('Schema ID', (row) => row.id, { width: 120, priority: 2, format: String }),
]

export function SchemasScreen() {
  const query = useResource<SubjectList>('/schemas', REFRESH_MS)
  return (
    <ListPage
      title="Schemas"
      query={query}
      rows={(data) => data.subjects}
      columns={COLUMNS}
      rowKey={(row) => row.subject}
      actions={
        <ActionButton
          label="Register schema"
          icon={Plus}
          variant="primary"
          allowed={query.data?.enabled === true}
          dialog={(close) => <RegisterDialog onClose={close} />}
        />
      }
      empty={
        query.data?.enabled === false
          ? 'This node has no schema registry. To enable it, set kavka.schema.registry.enable=true.'
          : 'There are no subjects that you may read.'
      }
    />
  )
}
