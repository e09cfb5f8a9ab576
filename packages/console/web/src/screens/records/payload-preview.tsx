import { integerOf } from '../../api/contracts.ts'
import type { Payload } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { SCHEMA_TYPE_NAMES } from '../../format/schema-types.ts'
import { bytesOf, hexOf, isBinary, withVisibleControls } from './payload-formats.ts'

const PREVIEW_CHARS = 240

/** A one-line preview. Badges distinguish a null or empty payload from the literal texts "null" and "empty". */
export function PayloadPreview({ payload, isKey = false }: { payload: Payload | null; isKey?: boolean }) {
  if (payload === null) return <Badge>null</Badge>
  if (payload.sizeBytes === 0 && payload.decoded === undefined) return <Badge>empty</Badge>
  if (payload.decoded !== undefined)
    return (
      <>
        <Badge tone="info">{SCHEMA_TYPE_NAMES[payload.decoded.schemaType]}</Badge>{' '}
        <code>{payload.decoded.json.slice(0, PREVIEW_CHARS)}</code>
      </>
    )
  const data = payload.data.slice(0, PREVIEW_CHARS)
  if (!isBinary(payload) && payload.decodeError === undefined) return <code>{withVisibleControls(data)}</code>
  const bytes = bytesOf({ ...payload, data })
  const integer = integerOf(bytes)
  // An int64 key can start like a schema ID by chance.
  if (integer !== null && (isKey || payload.decodeError === undefined))
    return (
      <span title={hexOf(bytes)}>
        <Badge>int{8 * bytes.length}</Badge> <code>{integer}</code>
      </span>
    )
  return (
    <>
      {payload.decodeError === undefined ? <Badge>binary</Badge> : <Badge tone="warning">not decoded</Badge>}{' '}
      <code>{hexOf(bytes)}</code>
    </>
  )
}
