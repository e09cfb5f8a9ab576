import { formatBytes } from '../../format/quantities.ts'
import { numberColumn } from './number-column.ts'

interface Sized {
  readonly sizeBytes: number | null
  readonly remoteBytes?: number | null | undefined
}

/** One column for the size, or a local and a remote one if a row is tiered. */
export function sizeColumns<Row extends Sized>(isTiered: boolean, options: { width: number; priority?: 2 }) {
  const style = { ...options, format: formatBytes }
  if (!isTiered) return [numberColumn<Row>('Size', (row) => row.sizeBytes, style)]
  return [
    numberColumn<Row>('Local', (row) => row.sizeBytes, style),
    numberColumn<Row>('Remote', (row) => row.remoteBytes ?? null, { ...style, priority: 2 }),
  ]
}
