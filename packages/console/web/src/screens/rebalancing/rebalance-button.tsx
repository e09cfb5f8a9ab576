import { Shuffle } from 'lucide-react'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { OperationDialog } from './operation-dialog.tsx'

export function RebalanceButton() {
  return (
    <ActionButton
      label="Rebalance"
      icon={Shuffle}
      variant="primary"
      clusterOperation="ALTER"
      dialog={(close) => (
        <OperationDialog title="Rebalance the cluster" intent={{ type: 'rebalance' }} onClose={close}>
          <p>This evens out replicas, leaders and bytes across brokers, racks and disks. Clients keep running.</p>
        </OperationDialog>
      )}
    />
  )
}
