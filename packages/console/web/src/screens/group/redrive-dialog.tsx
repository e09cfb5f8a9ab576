import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { Redrive, Redriven } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { TextField } from '../../components/text-field.tsx'
import { plural } from '../../format/quantities.ts'

export function RedriveDialog({ group, topic, onClose }: { group: string; topic: string; onClose: () => void }) {
  const [to, setTo] = useState('')
  const [limit, setLimit] = useState('')
  const [again, setAgain] = useState(false)
  const [skipRejected, setSkipRejected] = useState(false)
  const redrive: Redrive = {
    group,
    to: to || undefined,
    limit: limit === '' ? undefined : Number(limit),
    again,
    skipRejected,
  }
  return (
    <ChangeDialog<Redriven>
      title={`Redrive the records of ${group} in ${topic}`}
      submitLabel="Redrive"
      command={commands.redrive(topic, redrive)}
      method="POST"
      resource={path`/topics/${topic}/redrive`}
      body={redrive}
      describeResult={({ sent, skipped, rejected }) =>
        `Sent ${plural(sent, 'record')}. Skipped: ${skipped}. Rejected: ${rejected}.`
      }
      onClose={onClose}
    >
      <div className="fields">
        <TextField label="Target topic" placeholder="Original topic" value={to} onChange={setTo} />
        <TextField label="Maximum records" type="number" min={1} placeholder="All" value={limit} onChange={setLimit} />
      </div>
      <Checkbox label="Include records that were already redriven" checked={again} onChange={setAgain} />
      <Checkbox label="Skip records that the target topic rejects" checked={skipRejected} onChange={setSkipRejected} />
    </ChangeDialog>
  )
}
