import { commands } from '../../api/contracts.ts'
import type { Acl } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'

export function DeleteAclDialog({ acl, onClose }: { acl: Acl; onClose: () => void }) {
  return (
    <ChangeDialog
      title="Delete ACL"
      submitLabel="Delete"
      confirmName={acl.principal}
      command={commands.deleteAcl(acl, useBootstrap())}
      method="POST"
      resource="/acls/delete"
      body={acl}
      onClose={onClose}
    />
  )
}
