import { Plus, X } from 'lucide-react'
import { IconButton } from './icon-button.tsx'

export interface Pair {
  readonly key: string
  readonly value: string
}

/** Edits a list of names and values. Other properties of a pair are kept. */
export function PairsEditor<T extends Pair>({
  noun,
  valueHint = 'Value',
  pairs,
  blank,
  onChange,
}: {
  noun: string
  valueHint?: string
  pairs: readonly T[]
  blank: T
  onChange: (pairs: readonly T[]) => void
}) {
  return (
    <div className="field">
      {pairs.map((pair, index) => (
        <div key={index} className="inline">
          <input
            className="grow"
            required
            aria-label={`Name of ${noun} ${index + 1}`}
            placeholder="Name"
            value={pair.key}
            onChange={({ target }) => onChange(pairs.with(index, { ...pair, key: target.value }))}
          />
          <input
            className="grow"
            aria-label={`Value of ${noun} ${index + 1}`}
            placeholder={valueHint}
            value={pair.value}
            onChange={({ target }) => onChange(pairs.with(index, { ...pair, value: target.value }))}
          />
          <IconButton
            icon={X}
            label={`Remove ${noun} ${index + 1}`}
            onClick={() => onChange(pairs.toSpliced(index, 1))}
          />
        </div>
      ))}
      <div>
        <button type="button" className="button small" onClick={() => onChange([...pairs, blank])}>
          <Plus /> Add {noun}
        </button>
      </div>
    </div>
  )
}
