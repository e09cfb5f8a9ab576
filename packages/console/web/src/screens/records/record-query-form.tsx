import { Radio, Search } from 'lucide-react'
import { useState } from 'react'
import { Checkbox } from '../../components/checkbox.tsx'
import { localInput, PositionField } from '../../components/position-field.tsx'
import { TextField } from '../../components/text-field.tsx'
import { useUrlState } from '../../navigation/use-url-state.ts'
import type { UrlState } from '../../navigation/use-url-state.ts'
import { PartitionField } from '../topic/partition-field.tsx'
import { FilterHelp } from './filter-help.tsx'

function fieldsOf(url: UrlState) {
  return {
    filter: url['filter'] ?? '',
    from: url['from'] ?? '',
    until: url['until'] ?? '',
    partitions: url['partitions'] ?? '',
    isolation: url['isolation'] ?? '',
  }
}

/** The value is `@<ms>`, or empty. */
function EndTimeField({ value, onChange }: { value: string; onChange: (value: string) => void }) {
  const shown = value && localInput(Number(value.slice(1)))
  const change = (text: string) => onChange(text && `@${new Date(text).getTime()}`)
  return (
    <TextField label="End time" type="datetime-local" step={1} max="9999-12-31T23:59" value={shown} onChange={change} />
  )
}

/** Submitting writes the query to the URL, which starts the scan. `onRepeat` is called if the query is unchanged. */
export function RecordQueryForm({ partitionCount, onRepeat }: { partitionCount: number; onRepeat: () => void }) {
  const [url, setUrl] = useUrlState()
  const applied = fieldsOf(url)
  const [draft, setDraft] = useState(applied)
  // The URL also changes through links and the browser's history, and the form must show what is applied.
  const [shown, setShown] = useState({ query: applied, resets: 0 })
  if (JSON.stringify(applied) !== JSON.stringify(shown.query)) {
    setShown({ query: applied, resets: shown.resets + Number(applied.from !== draft.from) })
    setDraft(applied)
  }
  const submit = (changes: Partial<typeof draft> & { live?: string }) => {
    const { live = url['live'] ?? '', ...fields } = { ...draft, ...changes }
    const next = { ...fields, live }
    setDraft(fields)
    if (Object.entries(next).every(([key, value]) => (url[key] ?? '') === value)) onRepeat()
    else setUrl(next)
  }
  const changeFrom = (from: string) => {
    if (from === 'newest' || from === 'start') submit({ from: from === 'newest' ? '' : from, live: '' })
    else setDraft({ ...draft, from })
  }
  return (
    <>
      <form
        className="record-query"
        role="search"
        onSubmit={(event) => {
          event.preventDefault()
          submit({ live: '' })
        }}
      >
        <TextField
          label="Search records"
          type="search"
          placeholder="Text, or value.total > 100"
          value={draft.filter}
          onChange={(filter) => setDraft({ ...draft, filter })}
        />
        <PositionField
          key={shown.resets}
          label="Read from"
          kinds={['newest', 'start', 'offset', 'time']}
          initial={draft.from || 'newest'}
          onChange={changeFrom}
        />
        <EndTimeField value={draft.until} onChange={(until) => setDraft({ ...draft, until })} />
        <PartitionField
          count={partitionCount}
          none="All"
          value={draft.partitions}
          onChange={(partitions) => submit({ partitions })}
        />
        <button className="button">
          <Search /> Search
        </button>
        <button type="button" className="button" onClick={() => submit({ live: 'true', until: '' })}>
          <Radio /> Live tail
        </button>
      </form>
      <div className="record-options">
        <FilterHelp />
        <Checkbox
          label="Show aborted and pending records"
          checked={draft.isolation === 'read_uncommitted'}
          onChange={(isOn) => submit({ isolation: isOn ? 'read_uncommitted' : '' })}
        />
      </div>
    </>
  )
}
