import { useNavigate } from '@tanstack/react-router'
import { History } from 'lucide-react'
import { commands } from '../../api/contracts.ts'
import type { GroupDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { ResetOffsetsDialog } from './reset-offsets-dialog.tsx'

export function GroupActions({ group }: { group: GroupDetail }) {
  const navigate = useNavigate()
  const { id, authorizedOperations } = group
  return (
    <>
      <ActionButton
        label="Delete group"
        allowed={authorizedOperations.includes('DELETE')}
        variant="danger"
        dialog={(close) => (
          <ChangeDialog
            title={`Delete group ${id}`}
            submitLabel="Delete"
            confirmName={id}
            command={commands.deleteGroup(id)}
            method="DELETE"
            resource={path`/groups/${id}`}
            onDone={() => void navigate({ to: '/groups' })}
            onClose={close}
          />
        )}
      />
      <ActionButton
        label="Reset offsets"
        allowed={authorizedOperations.includes('READ')}
        icon={History}
        dialog={(close) => <ResetOffsetsDialog group={group} onClose={close} />}
      />
    </>
  )
}
