import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { Acl } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { SelectField } from '../../components/select-field.tsx'
import { TextField } from '../../components/text-field.tsx'

const OPERATIONS: Record<Acl['resourceType'], readonly Acl['operation'][]> = {
  TOPIC: ['READ', 'WRITE', 'DESCRIBE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'ALL'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'ALL'],
  CLUSTER: [
    'DESCRIBE',
    'CREATE',
    'ALTER',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'CLUSTER_ACTION',
    'IDEMPOTENT_WRITE',
    'ALL',
  ],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT', 'ALL'],
  DELEGATION_TOKEN: ['DESCRIBE', 'ALL'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS', 'ALL'],
}
const INITIAL: Acl = {
  principal: 'User:',
  host: '*',
  resourceType: 'TOPIC',
  resourceName: '',
  patternType: 'LITERAL',
  operation: 'READ',
  permission: 'ALLOW',
}

export function CreateAclDialog({ onClose }: { onClose: () => void }) {
  const [draft, setDraft] = useState(INITIAL)
  const change = (changes: Partial<Acl>) => setDraft({ ...draft, ...changes })
  const isCluster = draft.resourceType === 'CLUSTER'
  const acl: Acl = isCluster ? { ...draft, resourceName: 'kafka-cluster', patternType: 'LITERAL' } : draft
  return (
    <ChangeDialog
      title="Create ACL"
      submitLabel="Create"
      command={commands.createAcl(acl, useBootstrap())}
      method="POST"
      resource="/acls"
      body={
        acl.principal === INITIAL.principal || [acl.principal, acl.host, acl.resourceName].includes('') ? null : acl
      }
      onClose={onClose}
    >
      <div className="fields">
        <TextField
          label="Principal"
          required
          pattern=".+:.+"
          title="For example User:alice"
          value={acl.principal}
          onChange={(principal) => change({ principal })}
        />
        <TextField label="Host" required value={acl.host} onChange={(host) => change({ host })} />
      </div>
      <div className="fields">
        <SelectField
          label="Resource type"
          value={acl.resourceType}
          options={Object.keys(OPERATIONS) as Acl['resourceType'][]}
          onChange={(resourceType) => change({ resourceType, operation: OPERATIONS[resourceType][0]! })}
        />
        {!isCluster && (
          <TextField
            label="Resource name"
            required
            placeholder="* for all"
            value={acl.resourceName}
            onChange={(resourceName) => change({ resourceName })}
          />
        )}
        {!isCluster && (
          <SelectField
            label="Pattern"
            value={acl.patternType}
            options={['LITERAL', 'PREFIXED']}
            onChange={(patternType) => change({ patternType })}
          />
        )}
      </div>
      <div className="fields">
        <SelectField
          label="Permission"
          value={acl.permission}
          options={['ALLOW', 'DENY']}
          onChange={(permission) => change({ permission })}
        />
        <SelectField
          label="Operation"
          value={acl.operation}
          options={OPERATIONS[acl.resourceType]}
          onChange={(operation) => change({ operation })}
        />
      </div>
    </ChangeDialog>
  )
}
