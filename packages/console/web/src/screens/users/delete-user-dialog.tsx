import { commands } from '../../api/contracts.ts'
import type { UserList } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'

export function DeleteUserDialog({
  user: { name },
  onClose,
}: {
  user: UserList['users'][number]
  onClose: () => void
}) {
  return (
    <ChangeDialog
      title={`Delete user ${name}`}
      submitLabel="Delete"
      confirmName={name}
      command={commands.deleteUser(name)}
      method="DELETE"
      resource={path`/users/${name}`}
      onClose={onClose}
    />
  )
}
