import { Link } from '@tanstack/react-router'
import { KeyRound, Plus, Trash2 } from 'lucide-react'
import type { UserList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { DeleteUserDialog } from './delete-user-dialog.tsx'
import { PasswordDialog } from './password-dialog.tsx'

const COLUMNS: Column<UserList['users'][number]>[] = [
  { title: 'User', value: (user) => user.name },
  { title: 'Mechanisms', priority: 2, value: (user) => user.credentials.map(({ mechanism }) => mechanism).join(', ') },
  {
    title: 'Permissions',
    width: 120,
    cell: (user) => (
      <Link to="/acls" search={{ principal: `User:${user.name}` }}>
        View ACLs
      </Link>
    ),
  },
  {
    title: 'Actions',
    hideTitle: true,
    width: 96,
    cell: (user) => (
      <>
        <ActionButton
          label={`Change the password of ${user.name}`}
          icon={KeyRound}
          variant="quiet"
          clusterOperation="ALTER"
          dialog={(close) => <PasswordDialog user={user} onClose={close} />}
        />
        <ActionButton
          label={`Delete user ${user.name}`}
          icon={Trash2}
          variant="quiet"
          clusterOperation="ALTER"
          dialog={(close) => <DeleteUserDialog user={user} onClose={close} />}
        />
      </>
    ),
  },
]

export function UsersScreen() {
  const query = useResource<UserList>('/users')
  const create = (
    <ActionButton
      label="Create user"
      icon={Plus}
      variant="primary"
      clusterOperation="ALTER"
      dialog={(close) => <PasswordDialog onClose={close} />}
    />
  )
  return (
    <ListPage
      title="Users"
      query={query}
      rows={(data) => data.users}
      columns={COLUMNS}
      rowKey={(user) => user.name}
      empty="There are no SCRAM users."
      actions={create}
    />
  )
}
