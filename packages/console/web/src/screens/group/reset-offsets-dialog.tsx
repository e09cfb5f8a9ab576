import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { GroupDetail, OffsetReset, ResetPlan } from '../../api/contracts.ts'
import { path, request } from '../../api/request.ts'
import { usePreview } from '../../api/use-preview.ts'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PositionField } from '../../components/position-field.tsx'
import { SelectField } from '../../components/select-field.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { ActiveMembersNotice } from './active-members-notice.tsx'

const keyOf = (row: ResetPlan['partitions'][number]) => `${row.topic}-${row.partition}`
const COLUMNS: Column<ResetPlan['partitions'][number]>[] = [
  { title: 'Partition', value: keyOf },
  numberColumn('Current offset', (row) => row.before),
  numberColumn('New offset', (row) => row.after),
  numberColumn('New lag', (row) => row.lagAfter, { priority: 2 }),
]

export function ResetOffsetsDialog({ group, onClose }: { group: GroupDetail; onClose: () => void }) {
  const [to, setTo] = useState('start')
  const [topic, setTopic] = useState('')
  const reset: OffsetReset = { to, topics: topic === '' ? undefined : [topic] }
  const resource = path`/groups/${group.id}/reset-offsets`
  const preview = usePreview<ResetPlan>(`${resource}/preview`, to === '' ? null : reset)
  return (
    <ActionDialog
      wide
      title={`Reset offsets of ${group.id}`}
      submitLabel="Reset"
      confirmName={group.id}
      disabled={!preview.isSuccess || group.memberCount > 0}
      command={commands.resetOffsets(group.id, reset)}
      run={() => request('POST', resource, reset)}
      onClose={onClose}
    >
      <ActiveMembersNotice group={group} />
      <div className="fields">
        <SelectField label="Topic" value={topic} options={[['', 'All topics'], ...group.topics]} onChange={setTopic} />
        <PositionField
          label="Reset to"
          kinds={['start', 'end', 'offset', 'back', 'time']}
          initial={to}
          onChange={setTo}
        />
      </div>
      {to !== '' && (
        <Loaded query={preview}>
          {({ partitions }) => (
            <div className="card">
              <DataTable
                label="Preview"
                rows={partitions}
                columns={COLUMNS}
                order="Partition"
                rowKey={keyOf}
                empty="The group has no committed offsets."
              />
            </div>
          )}
        </Loaded>
      )}
    </ActionDialog>
  )
}
