import { HardDriveUpload, Wrench } from 'lucide-react'
import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { BrokerList } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { plural } from '../../format/quantities.ts'
import { OperationDialog } from '../rebalancing/operation-dialog.tsx'
import type { BrokerMode } from './use-broker-modes.ts'

type Broker = BrokerList['brokers'][number]

/** The processes of a host stop together, so an action includes all of them by default. */
function useAllProcesses({ otherProcesses }: Broker) {
  const [isChecked, setChecked] = useState(otherProcesses.length > 0)
  const label = `Include broker ${otherProcesses.join(', ')} on the same host`
  const field = otherProcesses.length > 0 && <Checkbox label={label} checked={isChecked} onChange={setChecked} />
  return [isChecked, field] as const
}

function MaintenanceDialog({ broker, isOn, onClose }: { broker: Broker; isOn: boolean; onClose: () => void }) {
  // The dialog keeps its direction when the broker's mode changes.
  const [enabled] = useState(!isOn)
  const [force, setForce] = useState(false)
  const [allProcesses, allProcessesField] = useAllProcesses(broker)
  const body = { enabled, force, allProcesses }
  return (
    <ChangeDialog
      title={`${enabled ? 'Start' : 'End'} maintenance of broker ${broker.id}`}
      submitLabel={enabled ? 'Start' : 'End'}
      confirmName={force ? `broker ${broker.id}` : undefined}
      command={commands.setMaintenance(broker.id, body)}
      method="PUT"
      resource={path`/brokers/${broker.id}/maintenance`}
      body={body}
      onClose={onClose}
    >
      <p>
        {enabled
          ? `This moves its leaderships to other in-sync replicas, so that you can stop the broker. It keeps its ${plural(broker.replicas, 'replica')}, and no data is copied.`
          : 'The broker becomes the leader of its preferred partitions again, and receives new replicas.'}
      </p>
      {allProcessesField}
      {enabled && (
        <Checkbox
          label="Force, even if stopping the broker would make partitions or the quorum unavailable"
          checked={force}
          onChange={setForce}
        />
      )}
    </ChangeDialog>
  )
}

function DecommissionDialog({ broker, onClose }: { broker: Broker; onClose: () => void }) {
  const [force, setForce] = useState(false)
  const [keepController, setKeepController] = useState(false)
  const [allProcesses, allProcessesField] = useAllProcesses(broker)
  return (
    <OperationDialog
      title={`Decommission broker ${broker.id}`}
      intent={{ type: 'decommission', brokers: [broker.id], allProcesses, force, keepController }}
      confirmName={`broker ${broker.id}`}
      onClose={onClose}
    >
      <p>
        This moves all replicas off the broker, removes the node from the controller quorum and unregisters the broker.
        Keep the node running until the operation has completed.
      </p>
      <div className="field">
        {allProcessesField}
        <Checkbox
          label="Keep the node in the controller quorum"
          checked={keepController}
          onChange={setKeepController}
        />
        <Checkbox label="Force, even if partitions end up in fewer racks" checked={force} onChange={setForce} />
      </div>
    </OperationDialog>
  )
}

export function RecommissionButton({ id }: { id: number }) {
  return (
    <ActionButton
      label="Recommission"
      clusterOperation="ALTER"
      dialog={(close) => (
        <ChangeDialog
          title={`Recommission broker ${id}`}
          submitLabel="Recommission"
          command={commands.recommission(id)}
          method="POST"
          resource={path`/brokers/${id}/recommission`}
          onClose={close}
        >
          <p>
            The broker may register and receive replicas again. Rebalance the cluster to fill it. If the node has left
            the controller quorum, <code>kavka quorum add</code> makes it a voter again.
          </p>
        </ChangeDialog>
      )}
    />
  )
}

export function DrainButton({ broker, logDir }: { broker: number; logDir: string }) {
  return (
    <ActionButton
      label={`Drain ${logDir}`}
      icon={HardDriveUpload}
      variant="quiet"
      clusterOperation="ALTER"
      dialog={(close) => (
        <OperationDialog
          title={`Drain a disk of broker ${broker}`}
          intent={{ type: 'drain', broker, logDir }}
          onClose={close}
        >
          <p>
            This cordons <code>{logDir}</code> and moves its replicas to the broker's other log directories, or to other
            brokers.
          </p>
        </OperationDialog>
      )}
    />
  )
}

export function BrokerActions({ broker, mode }: { broker: Broker; mode: BrokerMode | undefined }) {
  if (mode === 'decommissioning' || mode === 'decommissioned') return <RecommissionButton id={broker.id} />
  const isOn = mode === 'maintenance'
  return (
    <>
      <ActionButton
        label={isOn ? 'End maintenance' : 'Start maintenance'}
        icon={Wrench}
        clusterOperation="ALTER"
        dialog={(close) => <MaintenanceDialog broker={broker} isOn={isOn} onClose={close} />}
      />
      <ActionButton
        label="Decommission"
        variant="danger"
        clusterOperation="ALTER"
        dialog={(close) => <DecommissionDialog broker={broker} onClose={close} />}
      />
    </>
  )
}
