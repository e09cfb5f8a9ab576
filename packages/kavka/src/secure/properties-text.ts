/**
 * Edits a properties file without deleting anything: replaced settings are commented out.
 * The markers are stored in users' files and matched literally, so their text must not change.
 */
import { assert, parseProperties } from '@kavka/kernel'

const MARKERS = {
  begin: '# --- BEGIN kavka secure: the command overwrites this block each time it runs.',
  end: '# --- END kavka secure',
}
/** A file keeps these markers of release 0.7.0, so that its commands still find the block after a rollback. */
const EARLIER_MARKERS = {
  begin: '# --- From here to the end mark written by `kavka secure`, which writes it anew when it runs again.',
  end: '# --- end mark of `kavka secure`',
}
const KEY = /^\s*([^\s=:#!][^\s=:]*)/

/**
 * Appends `lines` in a marked block and comments out other lines with the same keys. Null only comments out.
 * `remarks` are comments at the top of the block, for users and for the next run.
 */
export function withSecuredLines(
  text: string,
  lines: ReadonlyMap<string, string | null>,
  remarks: readonly string[] = [],
): string {
  const kept = commentedOut(withoutSecuredLines(text), (key) => lines.has(key))
  const { begin, end } = markersOf(text)
  return `${kept.trimEnd()}\n\n${[begin, ...remarks, ...linesOf(lines), end].join('\n')}\n`
}

/** Changes settings inside the marked block. Null removes a setting. */
export function withSecuredValues(text: string, values: ReadonlyMap<string, string | null>): string {
  const { before, block, after } = partsOf(text)
  assert(block !== '', 'the file has a block of `kavka secure`')
  const { end } = markersOf(text)
  const kept = logicalLines(block.slice(0, block.indexOf(end)).trimEnd()).filter(
    (physical) => !values.has(keyOf(physical)),
  )
  const outside = (part: string): string => commentedOut(part, (key) => values.has(key))
  return `${outside(before)}${[...kept.flat(), ...linesOf(values), end].join('\n')}\n${outside(after)}`
}

/** Changes settings outside the marked block. Null removes a setting. A setting with the right value stays as it is. */
export function withSettings(text: string, values: ReadonlyMap<string, string | null>): string {
  const current = parseProperties(text)
  const changes = new Map([...values].filter(([key, value]) => (current.get(key) ?? null) !== value))
  if (changes.size === 0) return text
  const { before, block, after } = partsOf(text)
  const outside = (part: string): string => commentedOut(part, (key) => changes.has(key))
  const rest = block === '' ? '' : `\n${block}${outside(after)}`
  return `${outside(before).trimEnd()}\n\n${linesOf(changes).join('\n')}\n${rest}`
}

export function hasSecuredLines(text: string): boolean {
  return partsOf(text).block !== ''
}

export function withoutSecuredLines(text: string): string {
  const { before, after } = partsOf(text)
  return before + after
}

function markersOf(text: string): typeof MARKERS {
  return text.includes(EARLIER_MARKERS.begin) ? EARLIER_MARKERS : MARKERS
}

function partsOf(text: string): Readonly<Record<'before' | 'block' | 'after', string>> {
  const markers = markersOf(text)
  const start = text.indexOf(markers.begin)
  const end = text.indexOf(markers.end, start)
  if (start < 0 || end < 0) return { before: text, block: '', after: '' }
  const next = end + markers.end.length + 1
  return { before: text.slice(0, start), block: text.slice(start, next), after: text.slice(next) }
}

function linesOf(values: ReadonlyMap<string, string | null>): readonly string[] {
  return [...values].flatMap(([key, value]) => (value === null ? [] : `${key}=${value.replaceAll('\\', '\\\\')}`))
}

function commentedOut(text: string, isReplaced: (key: string) => boolean): string {
  return logicalLines(text)
    .flatMap((physical) => (isReplaced(keyOf(physical)) ? physical.map((line) => `# ${line}`) : physical))
    .join('\n')
}

/** Returns an empty string for a comment or an empty line. */
function keyOf(physical: readonly string[]): string {
  return KEY.exec(physical[0]!)?.[1] ?? ''
}

/** Groups physical lines into logical lines. A trailing backslash continues a line. */
function logicalLines(text: string): string[][] {
  const logical: string[][] = []
  let isContinued = false
  for (const line of text.split('\n')) {
    if (isContinued) logical.at(-1)!.push(line)
    else logical.push([line])
    const isComment: boolean = !isContinued && /^\s*[#!]/.test(line)
    isContinued = !isComment && /(?:^|[^\\])(?:\\\\)*\\\r?$/.test(line)
  }
  return logical
}
