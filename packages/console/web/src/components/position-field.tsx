import { useState } from 'react'
import { formatDateTime } from '../format/times.ts'
import { SelectField } from './select-field.tsx'
import { TextField } from './text-field.tsx'

type Kind = 'newest' | 'start' | 'end' | 'offset' | 'back' | 'time'
const LABELS: Record<Kind, string> = {
  newest: 'Newest first',
  start: 'Earliest offset',
  end: 'Latest offset',
  offset: 'Offset',
  back: 'Records before the end',
  time: 'Time',
}

interface Props {
  readonly label: string
  readonly kinds: readonly Kind[]
  /** A position in the syntax of the API and of `kavka`: `start`, `end`, `42`, `-10` or `@<ms>`. */
  readonly initial: string
  /** Receives an empty string while the position is incomplete. */
  readonly onChange: (position: string) => void
}

export function PositionField({ label, kinds, initial, onChange }: Props) {
  const [[kind, text], setDraft] = useState(() => parse(initial))
  const update = (nextKind: Kind, nextText: string) => {
    setDraft([nextKind, nextText])
    onChange(position(nextKind, nextText))
  }
  return (
    <>
      <SelectField
        label={label}
        value={kind}
        options={kinds.map((one) => [one, LABELS[one]] as const)}
        onChange={(next) => update(next, next === 'time' ? localInput(Date.now() - 3_600_000) : '')}
      />
      {kind === 'time' && (
        <TextField
          label="Local time"
          type="datetime-local"
          step={1}
          required
          value={text}
          onChange={(next) => update(kind, next)}
        />
      )}
      {(kind === 'offset' || kind === 'back') && (
        <TextField
          label={kind === 'back' ? 'Records per partition' : 'Offset'}
          inputMode="numeric"
          pattern="\d+"
          required
          value={text}
          onChange={(next) => update(kind, next)}
        />
      )}
    </>
  )
}

export function localInput(ms: number): string {
  return formatDateTime(ms).slice(0, 19).replace(' ', 'T')
}

function parse(text: string): [Kind, string] {
  if (text === 'newest' || text === 'start' || text === 'end') return [text, '']
  if (text.startsWith('@')) return ['time', localInput(Number(text.slice(1)))]
  return text.startsWith('-') ? ['back', text.slice(1)] : ['offset', text]
}

function position(kind: Kind, text: string): string {
  if (kind === 'time') return text && `@${new Date(text).getTime()}`
  if (kind === 'back') return text && `-${text}`
  return kind === 'offset' ? text : kind
}
