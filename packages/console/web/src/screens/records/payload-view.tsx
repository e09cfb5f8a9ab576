import { useMemo, useState } from 'react'
import { integerOf } from '../../api/contracts.ts'
import type { Payload } from '../../api/contracts.ts'
import { CopyButton } from '../../components/copy-button.tsx'
import { Notice } from '../../components/notice.tsx'
import { formatBytes } from '../../format/quantities.ts'
import { SCHEMA_TYPE_NAMES } from '../../format/schema-types.ts'
import { base64Of, bytesOf, hexDump, indentJson, isBinary, withVisibleControls } from './payload-formats.ts'
import { PayloadPreview } from './payload-preview.tsx'

/** Larger documents are indented but not colored, because each token is an element. */
const COLORED_TOKENS_MAX = 10_000

export function PayloadView({ label, payload }: { label: string; payload: Payload | null }) {
  const decoded = payload?.decoded
  const jsonText = decoded?.json ?? (payload?.encoding === 'utf8' ? payload.data : null)
  const tokens = useMemo(() => (jsonText === null ? null : indentJson(jsonText)), [jsonText])
  const isText = payload !== null && !isBinary(payload)
  const integer = payload === null || isText || payload.sizeBytes > 8 ? null : integerOf(bytesOf(payload))
  const binaryFormats = [
    ...(integer === null ? [] : ['Integer']),
    'Hex',
    'Base64',
    ...(payload?.encoding === 'utf8' ? ['Text'] : []),
  ]
  const rawFormats = isText ? ['Text', 'Hex'] : binaryFormats
  const formats = tokens === null && decoded === undefined ? rawFormats : ['JSON', ...rawFormats]
  const [format, setFormat] = useState(formats[0]!)
  if (payload === null || (payload.sizeBytes === 0 && decoded === undefined))
    return (
      <section className="row" aria-label={label}>
        <h3>{label}</h3>
        <PayloadPreview payload={payload} />
      </section>
    )

  const json = () =>
    tokens?.map((token, index) =>
      tokens.length > COLORED_TOKENS_MAX ? (
        token.text
      ) : (
        <span key={index} className={`json-${token.kind}`}>
          {token.text}
        </span>
      ),
    ) ?? jsonText
  const copiesBase64 = !isText && (format === 'Hex' || format === 'Base64')
  const text = copiesBase64
    ? base64Of(payload)
    : ((format === 'JSON' ? jsonText : format === 'Integer' ? integer : null) ?? payload.data)
  return (
    <section className="field" aria-label={label}>
      <div className="row payload-header">
        <h3>
          {label}{' '}
          <span className="muted">
            · {formatBytes(payload.sizeBytes)}
            {decoded && ` · ${SCHEMA_TYPE_NAMES[decoded.schemaType]}, schema ID ${decoded.schemaId}`}
          </span>
        </h3>
        <div className="row">
          <select aria-label={`${label} format`} value={format} onChange={({ target }) => setFormat(target.value)}>
            {formats.map((one) => (
              <option key={one}>{one}</option>
            ))}
          </select>
          <CopyButton text={text} label={`Copy ${label.toLowerCase()}${copiesBase64 ? ' as Base64' : ''}`} />
        </div>
      </div>
      {payload.decodeError !== undefined && (
        <Notice tone="warning" title="Not decoded">
          <p>{payload.decodeError}</p>
        </Notice>
      )}
      <pre className={format === 'Hex' ? 'payload hex' : 'payload'} tabIndex={0}>
        {format === 'JSON' ? json() : format === 'Hex' ? hexDump(bytesOf(payload)) : withVisibleControls(text)}
      </pre>
    </section>
  )
}
