import { isBinaryText } from '../../api/contracts.ts'
import type { Payload } from '../../api/contracts.ts'

export interface JsonToken {
  readonly kind: 'key' | 'string' | 'literal' | 'syntax'
  readonly text: string
}

export function bytesOf({ encoding, data }: Payload): Uint8Array {
  return encoding === 'utf8'
    ? new TextEncoder().encode(data)
    : Uint8Array.from(atob(data), (char) => char.charCodeAt(0))
}

export function base64Of(payload: Payload): string {
  return btoa(Array.from(bytesOf(payload), (byte) => String.fromCharCode(byte)).join(''))
}

export function isBinary({ encoding, data }: Payload): boolean {
  return encoding === 'base64' || isBinaryText(data)
}

/** Browsers draw control characters as empty boxes. */
export function withVisibleControls(text: string): string {
  return text.replaceAll(/[^\P{Cc}\t\n\r]/gu, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`)
}

export function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ')
}

export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = []
  for (let start = 0; start < bytes.length; start += 16) {
    const row = bytes.subarray(start, start + 16)
    const ascii = Array.from(row, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('')
    lines.push(`${start.toString(16).padStart(8, '0')}  ${hexOf(row).padEnd(47)}  ${ascii}`)
  }
  return lines.join('\n')
}

const INDENT_MAX = 32

/** Indents a JSON object or array, or returns null. Tokens keep their text, so 64-bit numbers stay exact. */
export function indentJson(text: string): JsonToken[] | null {
  try {
    if (typeof JSON.parse(text) !== 'object') return null
  } catch {
    return null
  }
  const words = text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g) ?? []
  let depth = 0
  const newline = () => `\n${'  '.repeat(Math.min(depth, INDENT_MAX))}`
  return words.map((word, index): JsonToken => {
    if (word === '{' || word === '[') depth++
    if (word === '}' || word === ']') depth--
    if (word === '{' || word === '[' || word === ',') return { kind: 'syntax', text: word + newline() }
    if (word === '}' || word === ']') return { kind: 'syntax', text: newline() + word }
    if (word === ':') return { kind: 'syntax', text: ': ' }
    if (word.startsWith('"')) return { kind: words[index + 1] === ':' ? 'key' : 'string', text: word }
    return { kind: /^[[{]/.test(word) ? 'syntax' : 'literal', text: word }
  })
}
