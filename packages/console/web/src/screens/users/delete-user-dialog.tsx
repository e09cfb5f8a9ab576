import { commands } from '../../api/contracts.ts'
import type { UserList } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'

export function DeleteUserDialog({
  user: { name, credentials },
  onClose,
}: {
  user: UserList['users'][number]
  onClose: () => void
}) {
  const mechanisms = credentials.map(({ mechanism }) => mechanism)
  return (
    <ChangeDialog
      title={`Delete user ${name}`}
      submitLabel="Delete"
      confirmName={name}
      command={commands.deleteUser(name, mechanisms, useBootstrap())}
      method="DELETE"
      resource={path`/users/${name}`}
      onClose={onClose}
    />
  )
}
