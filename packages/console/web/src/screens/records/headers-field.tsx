import { Plus, X } from 'lucide-react'
import { IconButton } from '../../components/icon-button.tsx'
import { withLineFeeds } from './line-breaks.ts'
import { edited } from './payload-field.tsx'
import type { PayloadDraft } from './payload-field.tsx'

export interface HeaderDraft {
  readonly key: string
  readonly value: PayloadDraft
  /** A header of a resent record can have an empty name. */
  readonly isNew?: boolean
}

const BLANK: HeaderDraft = { key: '', value: { encoding: 'utf8', value: '' }, isNew: true }

interface Props {
  readonly headers: readonly HeaderDraft[]
  readonly onChange: (headers: readonly HeaderDraft[]) => void
}

export function HeadersField({ headers, onChange }: Props) {
  return (
    <div className="field">
      {headers.map((header, index) => {
        const { key, value } = header
        const change = (changes: Partial<HeaderDraft>) => onChange(headers.with(index, { ...header, ...changes }))
        return (
          <div key={index} className="header-field">
            <input
              required={header.isNew}
              aria-label={`Name of header ${index + 1}`}
              placeholder="Name"
              value={key}
              onChange={({ target }) => change({ key: target.value })}
            />
            <textarea
              rows={1}
              spellCheck={false}
              aria-label={`Value of header ${index + 1}`}
              placeholder={value.encoding === 'null' ? 'null' : 'Value'}
              value={withLineFeeds(value.value)}
              onChange={({ target }) => change({ value: edited(value, target.value) })}
            />
            <select
              aria-label={`Type of header ${index + 1}`}
              value={value.encoding}
              onChange={({ target }) => {
                const encoding = target.value as PayloadDraft['encoding']
                change({ value: { encoding, value: encoding === 'null' ? '' : value.value } })
              }}
            >
              <option value="utf8">Text</option>
              <option value="base64">Base64</option>
              <option value="null">Null</option>
            </select>
            <IconButton
              icon={X}
              label={`Remove header ${index + 1}`}
              onClick={() => onChange(headers.toSpliced(index, 1))}
            />
          </div>
        )
      })}
      <div>
        <button type="button" className="button small" onClick={() => onChange([...headers, BLANK])}>
          <Plus /> Add header
        </button>
      </div>
    </div>
  )
}
