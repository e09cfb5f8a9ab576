import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { SelectField } from '../../components/select-field.tsx'
import { TextField } from '../../components/text-field.tsx'
import { entityName, QUOTA_KINDS } from './quota-kinds.ts'
import type { Quota } from './quota-kinds.ts'

const SCOPES = {
  User: ['user'],
  'Client ID': ['client-id'],
  'User and client ID': ['user', 'client-id'],
  'IP address': ['ip'],
} as const
const NAME_LABELS = { user: 'User name', 'client-id': 'Client ID', ip: 'IP address' }
type Texts = Readonly<Record<string, string>>

export function QuotaDialog({ quota, onClose }: { quota?: Quota; onClose: () => void }) {
  const [scope, setScope] = useState<keyof typeof SCOPES>('User')
  const [names, setNames] = useState<Texts>({})
  const [edits, setEdits] = useState<Texts>({})
  const entity = quota?.entity ?? SCOPES[scope].map((type) => ({ type, name: names[type] || null }))
  const kinds = QUOTA_KINDS.filter(({ isForIp }) => isForIp === (entity[0]?.type === 'ip'))
  const values = Object.fromEntries(
    kinds
      .filter(({ key }) => edits[key] || (key in edits && quota?.values[key] !== undefined))
      .map(({ key }) => [key, edits[key] ? Number(edits[key]) : null]),
  )
  return (
    <ChangeDialog
      title={quota === undefined ? 'Set quota' : `Edit the quotas of ${entityName(quota)}`}
      submitLabel="Save"
      command={commands.alterQuota({ entity, values }, useBootstrap())}
      method="PATCH"
      resource="/quotas"
      body={Object.keys(values).length === 0 ? null : { entity, values }}
      onClose={onClose}
    >
      {quota === undefined && (
        <div className="fields">
          <SelectField
            label="Applies to"
            value={scope}
            options={Object.keys(SCOPES) as (keyof typeof SCOPES)[]}
            onChange={setScope}
          />
          {SCOPES[scope].map((type) => (
            <TextField
              key={type}
              label={NAME_LABELS[type]}
              placeholder="Default for all"
              value={names[type] ?? ''}
              onChange={(name) => setNames({ ...names, [type]: name })}
            />
          ))}
        </div>
      )}
      {kinds.map(({ key, title, unit }) => (
        <TextField
          key={key}
          label={`${title} (${unit})`}
          type="number"
          min={0}
          step="any"
          placeholder="No quota"
          value={edits[key] ?? String(quota?.values[key] ?? '')}
          onChange={(text) => setEdits({ ...edits, [key]: text })}
        />
      ))}
    </ChangeDialog>
  )
}
