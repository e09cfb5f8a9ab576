import { isBinaryText } from '../../api/contracts.ts'
import type { NewPart, NewPayload, Payload, SchemaPayload, SubjectDetail } from '../../api/contracts.ts'
import { path, withQuery } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { SelectField } from '../../components/select-field.tsx'
import { TextField } from '../../components/text-field.tsx'
import { applyEdit, withLineFeeds } from './line-breaks.ts'
import { base64Of } from './payload-formats.ts'

type SchemaChoice = Pick<SchemaPayload, 'subject' | 'version' | 'message'>

export interface PayloadDraft {
  readonly encoding: 'utf8' | 'base64' | 'null' | 'schema'
  readonly value: string
  /** Applies to the encoding `schema`. */
  readonly schema?: SchemaChoice
  /** The encoding before the text was cleared to null. Typing restores it. */
  readonly cleared?: PayloadDraft['encoding']
}

export function draftOf(payload: Payload | null): PayloadDraft {
  // Encoded data can be valid UTF-8 by chance. A text field would hide its control characters and change line breaks.
  if (
    payload?.encoding === 'utf8' &&
    (isBinaryText(payload.data) || (payload.decoded ?? payload.decodeError) !== undefined)
  )
    return { encoding: 'base64', value: base64Of(payload) }
  return { encoding: payload?.encoding ?? 'null', value: payload?.data ?? '' }
}

/** Text that is typed into a null payload replaces the null. */
export function edited(draft: PayloadDraft, text: string): PayloadDraft {
  const encoding = draft.encoding === 'null' ? (draft.cleared ?? 'utf8') : draft.encoding
  return { ...draft, encoding, value: applyEdit(draft.value, text) }
}

export function payloadOf({ encoding, value }: PayloadDraft): NewPayload {
  if (encoding === 'base64') return { encoding, data: value }
  return encoding === 'null' ? null : value
}

export function partOf(draft: PayloadDraft): NewPart {
  const { encoding, value, schema } = draft
  return encoding === 'schema' && schema !== undefined ? { encoding, data: value, ...schema } : payloadOf(draft)
}

interface SchemaFieldsProps {
  readonly label: string
  readonly subjects: readonly string[]
  readonly choice: SchemaChoice
  readonly onChange: (choice: SchemaChoice) => void
}

function SchemaFields({ label, subjects, choice, onChange }: SchemaFieldsProps) {
  const { subject, version, message } = choice
  const detail = useResource<SubjectDetail>(withQuery(path`/schemas/${subject}`, { version }), false).data
  return (
    <>
      <div className="fields">
        <SelectField
          label={`${label} subject`}
          value={subject}
          options={subjects}
          onChange={(one) => onChange({ subject: one })}
        />
        <SelectField
          label={`${label} version`}
          value={String(version ?? '')}
          options={[['', 'Latest'], ...(detail?.versions.toReversed().map(String) ?? [])]}
          onChange={(one) => onChange({ subject, version: one === '' ? undefined : Number(one) })}
        />
        {detail !== undefined && detail.messages.length > 1 && (
          <SelectField
            label={`${label} message`}
            value={message ?? detail.messages[0]!}
            options={detail.messages}
            onChange={(one) => onChange({ ...choice, message: one })}
          />
        )}
      </div>
      <details>
        <summary>Show the schema</summary>
        <pre className="payload" tabIndex={0}>
          {detail?.text}
        </pre>
      </details>
    </>
  )
}

interface Props {
  readonly label: string
  readonly rows: number
  /** Clearing the text selects Null. An empty text is still available through the type. */
  readonly clearsToNull?: boolean
  /** The subjects that the user may read. */
  readonly subjects: readonly string[]
  /** The subject that the topic's name suggests. */
  readonly usualSubject: string
  readonly draft: PayloadDraft
  readonly onChange: (draft: PayloadDraft) => void
}

export function PayloadField({ label, rows, clearsToNull, subjects, usualSubject, draft, onChange }: Props) {
  const isNull = draft.encoding === 'null'
  const schema = draft.schema ?? { subject: subjects.includes(usualSubject) ? usualSubject : (subjects[0] ?? '') }
  return (
    <>
      <div className="payload-field">
        <TextField
          label={label}
          rows={rows}
          placeholder={isNull ? 'null' : draft.encoding === 'schema' ? 'JSON' : ''}
          value={withLineFeeds(draft.value)}
          onChange={(value) =>
            onChange(
              clearsToNull && value === ''
                ? { ...draft, encoding: 'null', value, cleared: draft.encoding }
                : edited(draft, value),
            )
          }
        />
        <SelectField
          label={`${label} type`}
          value={draft.encoding}
          options={[
            ['utf8', 'Text'],
            ...(subjects.length > 0 ? [['schema', 'Schema'] as const] : []),
            ['base64', 'Base64'],
            ['null', 'Null'],
          ]}
          onChange={(encoding) => onChange({ encoding, schema, value: encoding === 'null' ? '' : draft.value })}
        />
      </div>
      {draft.encoding === 'schema' && (
        <SchemaFields
          label={label}
          subjects={subjects}
          choice={schema}
          onChange={(one) => onChange({ ...draft, schema: one })}
        />
      )}
    </>
  )
}
