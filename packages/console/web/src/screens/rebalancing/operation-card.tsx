import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { Operation, Placement } from '../../api/contracts.ts'
import { request } from '../../api/request.ts'
import { Card } from '../../components/card.tsx'
import { CodeText } from '../../components/code-text.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import { Stats } from '../../components/stats.tsx'
import {
  formatByteRate,
  formatBytes,
  formatCount,
  formatDuration,
  formatSeconds,
  plural,
} from '../../format/quantities.ts'
import { formatAgo } from '../../format/times.ts'
import { bytesPerSecondIn, ThrottleField } from './throttle-field.tsx'

function titleOf({ type, brokers, topics, replicationFactor, isAutomatic }: Operation): string {
  if (type === 'rebalance') return isAutomatic ? 'Automatic rebalance' : 'Rebalance'
  if (type !== 'replication-factor')
    return `${type.charAt(0).toUpperCase()}${type.slice(1)} of broker ${brokers.join(', ')}`
  const which = topics === null ? 'all topics' : topics.length === 1 ? topics[0] : plural(topics.length, 'topic')
  return `Change of ${which} to replication factor ${replicationFactor}`
}

function ThrottleDialog({ current, onClose }: { current: number; onClose: () => void }) {
  const [text, setText] = useState('')
  const throttleBytesPerSecond = bytesPerSecondIn(text) ?? current
  return (
    <ActionDialog
      title="Change the throttle"
      submitLabel="Change"
      command={commands.setThrottle(throttleBytesPerSecond)}
      run={() => request('PUT', '/placement/throttle', { throttleBytesPerSecond })}
      onClose={onClose}
    >
      <ThrottleField usual={current} value={text} onChange={setText} />
    </ActionDialog>
  )
}

function Controls({ placement }: { placement: Placement }) {
  return (
    <>
      <ActionButton
        label="Change throttle"
        clusterOperation="ALTER"
        dialog={(close) => <ThrottleDialog current={placement.throttleBytesPerSecond} onClose={close} />}
      />
      <ActionButton
        label="Cancel operation"
        variant="danger"
        clusterOperation="ALTER"
        dialog={(close) => (
          <ActionDialog
            title="Cancel the operation"
            submitLabel="Cancel operation"
            command={commands.cancelOperation()}
            run={() => request('POST', '/placement/cancel')}
            onClose={close}
          >
            <p>
              The moves in flight are reverted, and the completed moves stay.
              {placement.isContinuous && ' Continuous rebalancing may start another operation.'}
            </p>
          </ActionDialog>
        )}
      />
    </>
  )
}

function Progress({
  operation,
  placement: { progress, throttleBytesPerSecond },
}: {
  operation: Operation
  placement: Placement
}) {
  if (progress === null) return <progress aria-label="Planning" />
  const { movesDone, bytesDone, startedAtMs } = operation
  const { movesLeft, movesInFlight, bytesLeft, bytesInFlight = 0, secondsLeft, stall } = progress
  const copied = bytesDone + bytesInFlight
  const share = bytesLeft > 0 ? copied / (copied + bytesLeft) : movesDone / Math.max(1, movesDone + movesLeft)
  return (
    <>
      {stall !== null && (
        <Notice tone="warning" title="The operation is stalled">
          <p>
            <CodeText text={stall.message} />
          </p>
        </Notice>
      )}
      <progress aria-label="Progress" value={share} />
      <Stats
        items={[
          {
            label: 'Moves done',
            value: `${formatCount(movesDone)} of ${formatCount(movesDone + movesLeft)}`,
            detail: `${formatCount(movesInFlight)} in flight`,
          },
          { label: 'Left to copy', value: formatBytes(bytesLeft), detail: `${formatBytes(copied)} copied` },
          {
            label: 'Time left',
            value: secondsLeft === null || stall !== null ? 'Unknown' : formatSeconds(secondsLeft),
            detail: `Started ${formatAgo(startedAtMs)}`,
          },
          { label: 'Throttle', value: formatByteRate(throttleBytesPerSecond), detail: 'Per broker' },
        ]}
      />
    </>
  )
}

export function OperationCard({ operation, placement }: { operation: Operation; placement: Placement }) {
  const { state, startedAtMs, endedAtMs, movesDone, bytesDone } = operation
  return (
    <Card
      title={titleOf(operation)}
      actions={state === 'running' ? <Controls placement={placement} /> : <StateBadge state={state} />}
    >
      <div className="card-body stack">
        {endedAtMs === null ? (
          <Progress operation={operation} placement={placement} />
        ) : (
          <p>
            The operation ended {formatAgo(endedAtMs)}, after {formatDuration(endedAtMs - startedAtMs)}. It completed{' '}
            {plural(movesDone, 'move')} and copied {formatBytes(bytesDone)}.
          </p>
        )}
      </div>
    </Card>
  )
}
