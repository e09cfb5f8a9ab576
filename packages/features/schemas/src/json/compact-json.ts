/** Recognizes JSON text that parsing and printing would return unchanged, without building its values. */
import { SCHEMA_LIMITS } from '../limits.ts'

const ESCAPE_OR_CONTROL = /[^ -[\]-\uffff]/
const SCALAR = /true|false|null|-?(?:0|[1-9]\d{0,99})(?:\.\d{1,99})?(?:[eE][+-]?\d{1,9})?/y
/** Each key is compared with the earlier keys of its object. */
const KEYS_MAX = 128
const NOT_COMPACT = -1

/** The hashes of the keys of all open objects. */
const keyHashes: number[] = []

/**
 * True only for valid JSON within the limits that has no white space, escapes or duplicate keys. False says nothing
 * about the text.
 */
export function isCompactJson(text: string, nestingMax: number): boolean {
  if (text.length >= 2 * SCHEMA_LIMITS.jsonValues || ESCAPE_OR_CONTROL.test(text) || !text.isWellFormed()) return false
  return valueEnd(text, 0, nestingMax, 0) === text.length
}

/** `openKeys` counts the entries of `keyHashes` that belong to enclosing objects. */
function valueEnd(text: string, start: number, levelsLeft: number, openKeys: number): number {
  const first = text[start]
  if (first === '"') return text.indexOf('"', start + 1) + 1 || NOT_COMPACT
  if (first !== '{' && first !== '[') {
    SCALAR.lastIndex = start
    return SCALAR.test(text) ? SCALAR.lastIndex : NOT_COMPACT
  }
  if (levelsLeft === 0) return NOT_COMPACT
  const closing = first === '{' ? '}' : ']'
  if (text[start + 1] === closing) return start + 2
  for (let at = start + 1, keys = openKeys; ; at++) {
    if (first === '{') at = keyEnd(text, at, openKeys, keys++)
    if (at !== NOT_COMPACT) at = valueEnd(text, at, levelsLeft - 1, keys)
    if (at === NOT_COMPACT) return at
    if (text[at] !== ',') return text[at] === closing ? at + 1 : NOT_COMPACT
  }
}

/** The position after the colon. The object's earlier keys are in `keyHashes` from `firstSlot` to `slot`. */
function keyEnd(text: string, start: number, firstSlot: number, slot: number): number {
  if (text[start] !== '"' || slot - firstSlot >= KEYS_MAX) return NOT_COMPACT
  let hash = 0
  let at = start + 1
  for (; at < text.length && text[at] !== '"'; at++) hash = (Math.imul(hash, 131) + text.charCodeAt(at)) & 0x3fff_ffff
  for (let earlier = firstSlot; earlier < slot; earlier++) if (keyHashes[earlier] === hash) return NOT_COMPACT
  keyHashes[slot] = hash
  return text[at + 1] === ':' ? at + 2 : NOT_COMPACT
}
