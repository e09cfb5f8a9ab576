import { TextField } from '../../components/text-field.tsx'

const MEBIBYTE = 1024 * 1024

/** Undefined for an empty or invalid field. */
export function bytesPerSecondIn(text: string): number | undefined {
  const rate = Math.round(Number(text) * MEBIBYTE)
  return rate >= 1 ? rate : undefined
}

interface Props {
  /** The rate that applies while the field is empty. */
  readonly usual: number | undefined
  readonly value: string
  readonly onChange: (value: string) => void
}

export function ThrottleField({ usual, value, onChange }: Props) {
  return (
    <TextField
      label="Throttle in MiB/s per broker"
      type="number"
      min={0.001}
      step="any"
      placeholder={usual === undefined ? '' : String(Number((usual / MEBIBYTE).toPrecision(3)))}
      value={value}
      onChange={onChange}
    />
  )
}
