import { commands } from '../../api/contracts.ts'
import type { UserList } from '../../api/contracts.ts'
import { path, request } from '../../api/request.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'

export function DeleteUserDialog({
  user: { name, credentials },
  onClose,
}: {
  user: UserList['users'][number]
  onClose: () => void
}) {
  const mechanisms = credentials.map(({ mechanism }) => mechanism)
  return (
    <ActionDialog
      title={`Delete user ${name}`}
      submitLabel="Delete"
      confirmName={name}
      command={commands.deleteUser(name, mechanisms, useBootstrap())}
      run={() => request('DELETE', path`/users/${name}`)}
      onClose={onClose}
    >
      <p>
        This deletes the user's SCRAM credentials, closes its connections and revokes its delegation tokens. Its ACLs
        and quotas remain.
      </p>
    </ActionDialog>
  )
}
