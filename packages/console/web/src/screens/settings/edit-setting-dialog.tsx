import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { Config } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { TextField } from '../../components/text-field.tsx'

export interface SettingsOwner {
  readonly type: 'topic' | 'broker' | 'group'
  readonly name: string
}

export function EditSettingDialog({
  owner,
  config,
  onClose,
}: {
  owner: SettingsOwner
  config: Config
  onClose: () => void
}) {
  const [value, setValue] = useState(config.value ?? '')
  const [isRemoved, setRemoved] = useState(false)
  const changes = (text: string) => ({ configs: { [config.name]: isRemoved ? null : text } })
  return (
    <ChangeDialog
      title={`Edit ${config.name}`}
      submitLabel="Save"
      command={commands.alterConfigs(owner.type, owner.name, changes(config.sensitive ? 'SECRET' : value))}
      confirmNameIfDestructive={owner.name}
      method="PATCH"
      resource={path`/${owner.type}s/${owner.name}/configs`}
      // The broker lists this key, even if only a plug-in reads it.
      body={{ ...changes(value), force: true }}
      onClose={onClose}
    >
      <TextField
        label="Value"
        hint={config.documentation ?? undefined}
        type={config.sensitive ? 'password' : 'text'}
        value={value}
        onChange={setValue}
        disabled={isRemoved}
      />
      {config.source === owner.type && (
        <Checkbox label="Remove the override and use the default" checked={isRemoved} onChange={setRemoved} />
      )}
    </ChangeDialog>
  )
}
