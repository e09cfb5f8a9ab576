import { commands } from '../../api/contracts.ts'
import type { Election } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { plural } from '../../format/quantities.ts'

export function ElectLeadersDialog({ onClose }: { onClose: () => void }) {
  return (
    <ChangeDialog<Election>
      title="Elect preferred leaders"
      submitLabel="Elect"
      command={commands.electLeaders(useBootstrap())}
      method="POST"
      resource="/leader-elections"
      describeResult={({ elected }) => `Moved the leader of ${plural(elected, 'partition')}.`}
      onClose={onClose}
    >
      <p>
        This moves the leadership of each partition to its first replica, if that replica is in the ISR. No data is
        copied.
      </p>
    </ChangeDialog>
  )
}
