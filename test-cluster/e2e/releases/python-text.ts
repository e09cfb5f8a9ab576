/** Formats values like Python 3's `repr`, to reproduce digests computed by a Python client. */
export type PythonValue =
  | number
  | string
  | Buffer
  | null
  | readonly PythonValue[]
  | { readonly tuple: readonly PythonValue[] }

export function pythonText(value: PythonValue): string {
  if (value === null) return 'None'
  if (typeof value === 'number') return String(value)
  if (typeof value === 'string') return quoted(value)
  if (Buffer.isBuffer(value)) return `b${quoted(value.toString('latin1')).replaceAll(/[\u0080-\u00ff]/g, escaped)}`
  if (!('tuple' in value)) return `[${value.map(pythonText).join(', ')}]`
  return `(${value.tuple.map(pythonText).join(', ')}${value.tuple.length === 1 ? ',' : ''})`
}

/** Uses single quotes, unless the text contains single quotes and no double quotes. */
function quoted(text: string): string {
  const mark = text.includes("'") && !text.includes('"') ? '"' : "'"
  const inside = text
    .replaceAll('\\', '\\\\')
    .replaceAll(/\p{Cc}/gu, (character) => SHORT.get(character) ?? escaped(character))
  return `${mark}${mark === "'" ? inside.replaceAll("'", "\\'") : inside}${mark}`
}

const SHORT = new Map([
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
])

function escaped(character: string): string {
  return `\\x${character.codePointAt(0)!.toString(16).padStart(2, '0')}`
}
