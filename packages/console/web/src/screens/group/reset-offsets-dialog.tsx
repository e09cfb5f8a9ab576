import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { GroupDetail, OffsetReset, Plan, ResetPlan } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { usePreview } from '../../api/use-preview.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { PositionField } from '../../components/position-field.tsx'
import { SelectField } from '../../components/select-field.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'

type Move = Omit<ResetPlan['partitions'][number], 'lagAfter'>

const keyOf = (row: Move) => `${row.topic}-${row.partition}`
const COLUMNS: Column<Move>[] = [
  { title: 'Partition', value: keyOf },
  numberColumn('Current offset', (row) => row.before),
  numberColumn('New offset', (row) => row.after),
]

/** Each option is offered with the refusal that it resolves. */
const OPTIONS = [
  { field: 'rewindOnly', offeredFor: 'allowSkip', label: 'Rewind only: keep the offsets that would move forward' },
  { field: 'allowSkip', offeredFor: 'allowSkip', label: 'Skip the unread records' },
  { field: 'allowPastEnd', offeredFor: 'allowPastEnd', label: 'Use the end of the shorter partitions' },
  { field: 'force', offeredFor: 'force', label: 'Rewind although records are counted twice' },
] as const

export function ResetOffsetsDialog({ group, onClose }: { group: GroupDetail; onClose: () => void }) {
  const [to, setTo] = useState('start')
  const [topic, setTopic] = useState('')
  const [options, setOptions] = useState<Pick<OffsetReset, (typeof OPTIONS)[number]['field']>>({})
  const reset: OffsetReset = { to, topics: topic === '' ? undefined : [topic], ...options }
  const [resource, body] = [path`/groups/${group.id}/reset-offsets`, to === '' ? null : reset]
  // The dialog makes the same query, so the table shows the plan that it applies.
  const plan = usePreview<Plan>(`${resource}/dry-run`, body).data
  const offered = OPTIONS.filter(
    ({ field, offeredFor }) => field in options || plan?.refusals.some(({ allowedBy }) => allowedBy === offeredFor),
  )
  return (
    <ChangeDialog
      wide
      title={`Reset offsets of ${group.id}`}
      submitLabel="Reset"
      confirmName={group.id}
      command={commands.resetOffsets(group.id, reset)}
      method="POST"
      resource={resource}
      body={body}
      onClose={onClose}
    >
      <div className="fields">
        <SelectField label="Topic" value={topic} options={[['', 'All topics'], ...group.topics]} onChange={setTopic} />
        <PositionField
          label="Reset to"
          kinds={['start', 'end', 'offset', 'back', 'time']}
          initial={to}
          onChange={setTo}
        />
      </div>
      {plan !== undefined && (
        <div className="card">
          <DataTable
            label="Preview"
            rows={(plan.steps as { moves: Move[] }).moves}
            columns={COLUMNS}
            order="Partition"
            rowKey={keyOf}
            empty="The group has no committed offsets."
          />
        </div>
      )}
      {offered.map(({ field, label }) => (
        <Checkbox
          key={field}
          label={label}
          checked={options[field] === true}
          onChange={(checked) => setOptions({ ...options, [field]: checked })}
        />
      ))}
    </ChangeDialog>
  )
}
