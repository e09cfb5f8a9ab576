import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import type { ReactNode } from 'react'
import { commands } from '../../api/contracts.ts'
import type { OperationIntent, OperationPlan } from '../../api/contracts.ts'
import { request } from '../../api/request.ts'
import { usePreview } from '../../api/use-preview.ts'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { isEmptyPlan, PlanView } from './plan-view.tsx'
import { bytesPerSecondIn, ThrottleField } from './throttle-field.tsx'

interface Props {
  readonly title: string
  readonly intent: OperationIntent
  readonly confirmName?: string | undefined
  readonly onClose: () => void
  /** The explanation and the options of the operation. */
  readonly children: ReactNode
}

/** Shows the plan of an operation that moves replicas, and starts the operation. */
export function OperationDialog({ title, intent, confirmName, onClose, children }: Props) {
  const navigate = useNavigate()
  const [throttle, setThrottle] = useState('')
  const body = { intent, throttleBytesPerSecond: bytesPerSecondIn(throttle) }
  const plan = usePreview<OperationPlan>('/placement/plan', { intent })
  // A decommission also unregisters the broker, and a drain also cordons the directory.
  const onlyMoves = intent.type === 'rebalance' || intent.type === 'replication-factor'
  const isNeedless = onlyMoves && plan.isSuccess && isEmptyPlan(plan.data) && plan.data.isSettled
  return (
    <ActionDialog
      wide
      title={title}
      submitLabel="Start"
      confirmName={confirmName}
      disabled={!plan.isSuccess || plan.data.problems.length > 0 || isNeedless}
      command={commands.startOperation(body)}
      run={() => request('POST', '/placement/start', body)}
      onDone={() => void navigate({ to: '/rebalancing' })}
      onClose={onClose}
    >
      {children}
      <ThrottleField usual={plan.data?.throttleBytesPerSecond} value={throttle} onChange={setThrottle} />
      <Loaded query={plan}>
        {(data) => (
          <PlanView plan={data} throttleBytesPerSecond={body.throttleBytesPerSecond ?? data.throttleBytesPerSecond} />
        )}
      </Loaded>
    </ActionDialog>
  )
}
