import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { NewSchema, SubjectDetail, VersionSummary } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { PairsEditor } from '../../components/pairs-editor.tsx'
import type { Pair } from '../../components/pairs-editor.tsx'
import { SelectField } from '../../components/select-field.tsx'
import { TextField } from '../../components/text-field.tsx'
import { SCHEMA_TYPE_NAMES } from '../../format/schema-types.ts'

type SchemaType = NewSchema['schemaType']

const TYPES = Object.entries(SCHEMA_TYPE_NAMES) as [SchemaType, string][]
/** The registry reads this version as the latest. */
const LATEST = -1

function referenceOf({ key: name, value }: Pair): NonNullable<NewSchema['references']>[number] {
  const [, subject = value, version = LATEST] = /^(.*)@(\d+)$/.exec(value) ?? []
  return { name, subject, version: Number(version) }
}

/** With `base`, the dialog registers a new version of that subject. */
export function RegisterDialog({ base, onClose }: { base?: SubjectDetail; onClose: () => void }) {
  const navigate = useNavigate()
  const [subject, setSubject] = useState(base?.subject ?? '')
  const [schemaType, setSchemaType] = useState(base?.schemaType ?? 'AVRO')
  const [text, setText] = useState(base?.text ?? '')
  const [references, setReferences] = useState<readonly Pair[]>(
    base?.references.map((one) => ({ key: one.name, value: `${one.subject}@${one.version}` })) ?? [],
  )
  const body: NewSchema = { schemaType, text, references: references.map(referenceOf) }
  const isComplete = subject !== '' && text.trim() !== ''
  return (
    <ChangeDialog<VersionSummary>
      wide
      title={base === undefined ? 'Register a schema' : `Register a new version of ${base.subject}`}
      submitLabel="Register"
      command={commands.registerSchema(subject || 'SUBJECT', body)}
      method="POST"
      resource={path`/schemas/${subject}/versions`}
      body={isComplete ? body : null}
      onDone={(registered) => void navigate({ to: '/schemas/$subject', params: { subject: registered.subject } })}
      onClose={onClose}
    >
      {base === undefined && (
        <div className="fields">
          <TextField
            label="Subject"
            hint="The values of a topic use TOPIC-value."
            required
            value={subject}
            onChange={setSubject}
          />
          <SelectField label="Type" value={schemaType} options={TYPES} onChange={setSchemaType} />
        </div>
      )}
      <TextField label="Schema" rows={14} required value={text} onChange={setText} />
      <PairsEditor
        noun="reference"
        valueHint="SUBJECT@VERSION"
        pairs={references}
        blank={{ key: '', value: '' }}
        onChange={setReferences}
      />
    </ChangeDialog>
  )
}
