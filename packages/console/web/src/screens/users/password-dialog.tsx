import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { ScramMechanism, UserList } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { SelectField } from '../../components/select-field.tsx'
import { TextField } from '../../components/text-field.tsx'

export function PasswordDialog({ user, onClose }: { user?: UserList['users'][number]; onClose: () => void }) {
  const [name, setName] = useState(user?.name ?? '')
  const [password, setPassword] = useState('')
  const [mechanism, setMechanism] = useState<ScramMechanism>(user?.credentials[0]?.mechanism ?? 'SCRAM-SHA-512')
  return (
    <ChangeDialog
      title={user === undefined ? 'Create user' : `Change the password of ${name}`}
      submitLabel="Save"
      command={commands.setUser(user === undefined ? 'create' : 'set-password', name || 'NAME', mechanism)}
      method={user === undefined ? 'POST' : 'PUT'}
      resource={user === undefined ? '/users' : path`/users/${name}`}
      body={name === '' ? null : { ...(user === undefined && { name }), mechanism, password: 'placeholder' }}
      secrets={{ password }}
      onClose={onClose}
    >
      {user === undefined && <TextField label="Name" required value={name} onChange={setName} />}
      <div className="fields">
        <TextField
          label="Password"
          type="password"
          autoComplete="new-password"
          required
          value={password}
          onChange={setPassword}
        />
        <SelectField
          label="Mechanism"
          value={mechanism}
          options={['SCRAM-SHA-512', 'SCRAM-SHA-256']}
          onChange={setMechanism}
        />
      </div>
    </ChangeDialog>
  )
}
