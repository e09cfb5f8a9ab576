/** Validates JSON and finds members in it without building their values, which is most of the cost of `JSON.parse`. */
const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const OPEN_ARRAY = 0x5b
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
/** The distance from an opening bracket or brace to the closing one. */
const TO_CLOSING = 2
const SPACE = 0x20
const [TAB, LF, CR, PLUS, MINUS, POINT, ZERO, NINE, LOWER_E, UPPER_E] = Buffer.from('\t\n\r+-.09eE')
const [TRUE, FALSE, NULL] = [Buffer.from('true'), Buffer.from('false'), Buffer.from('null')]
const SHORT_ESCAPES = new Set(Buffer.from('"\\/bfnrt'))
const HEX_DIGITS = new Set(Buffer.from('0123456789abcdefABCDEF'))
const LOWER_U = 0x75
const INVALID = -1

/** Selects members by their name and by the number of objects and arrays around them. */
export interface MemberSelector {
  readonly depth: number
  /** A name must not contain a backslash. */
  readonly names: readonly Buffer[]
}

export interface JsonRange {
  /** The index of the member's name in the selector. */
  readonly name: number
  readonly start: number
  readonly end: number
  /** Whether it has white space between its tokens. */
  readonly hasSpace: boolean
}

const DOCUMENT: MemberSelector = { depth: 0, names: [] }

/** `spaced` JSON has white space outside its strings. The encoding of strings is not checked. */
export function jsonLayoutOf(bytes: Buffer): 'compact' | 'spaced' | 'invalid' {
  const range = scanJson(bytes, DOCUMENT)?.[0]
  if (range === undefined) return 'invalid'
  return range.hasSpace || range.end - range.start < bytes.length ? 'spaced' : 'compact'
}

/** Returns the values of the selected members, or the whole document for depth 0. Null if the JSON is invalid. */
export function scanJson(bytes: Buffer, { depth, names }: MemberSelector): JsonRange[] | null {
  const ranges: JsonRange[] = []
  const closers: number[] = []
  let closer = 0
  let at = afterSpace(bytes, 0)
  let start = depth === 0 ? at : INVALID
  let name = INVALID
  let hasSpace = false
  for (;;) {
    if (closer === CLOSE_OBJECT) {
      const nameEnd = bytes[at] === QUOTE ? stringEnd(bytes, at) : INVALID
      if (nameEnd === INVALID) return null
      if (closers.length === depth) name = indexOfName(names, bytes, at, nameEnd)
      const isSelected = closers.length === depth && name !== INVALID
      const colon = afterSpace(bytes, nameEnd)
      if (bytes[colon] !== COLON) return null
      at = afterSpace(bytes, colon + 1)
      hasSpace = !isSelected && (hasSpace || at > nameEnd + 1)
      if (isSelected) start = at
    }
    const first = bytes[at]
    if (first === OPEN_OBJECT || first === OPEN_ARRAY) {
      const inside = afterSpace(bytes, at + 1)
      hasSpace ||= inside > at + 1
      at = inside
      if (bytes[at] !== first + TO_CLOSING) {
        closers.push(closer)
        closer = first + TO_CLOSING
        continue
      }
      at++
    } else if ((at = scalarEnd(bytes, at)) === INVALID) return null
    // A value ends here, and may be the last one of several containers.
    for (;;) {
      if (start !== INVALID && closers.length === depth) {
        ranges.push({ name, start, end: at, hasSpace })
        start = INVALID
      }
      const next = afterSpace(bytes, at)
      if (closers.length === 0) return next === bytes.length ? ranges : null
      const isComma = bytes[next] === COMMA
      if (!isComma && bytes[next] !== closer) return null
      const following = isComma ? afterSpace(bytes, next + 1) : next + 1
      hasSpace ||= following > at + 1
      at = following
      if (isComma) break
      closer = closers.pop()!
    }
  }
}

function afterSpace(bytes: Buffer, from: number): number {
  let at = from
  for (; at < bytes.length; at++) {
    const byte = bytes[at]!
    if (byte > SPACE || (byte !== SPACE && byte !== LF && byte !== CR && byte !== TAB)) break
  }
  return at
}

function indexOfName(names: readonly Buffer[], bytes: Buffer, start: number, end: number): number {
  for (let index = 0; index < names.length; index++)
    if (wordEnd(names[index]!, bytes, start + 1) === end - 1) return index
  let at = start
  while (at < end && bytes[at] !== BACKSLASH) at++
  return at < end ? names.map(String).indexOf(JSON.parse(bytes.toString('utf8', start, end)) as string) : INVALID
}

function scalarEnd(bytes: Buffer, start: number): number {
  const first = bytes[start]
  if (first === QUOTE) return stringEnd(bytes, start)
  if (first === MINUS || isDigit(first)) return numberEnd(bytes, start)
  return wordEnd(first === TRUE[0] ? TRUE : first === FALSE[0] ? FALSE : NULL, bytes, start)
}

function wordEnd(word: Buffer, bytes: Buffer, start: number): number {
  for (let index = 0; index < word.length; index++) if (bytes[start + index] !== word[index]) return INVALID
  return start + word.length
}

function stringEnd(bytes: Buffer, opening: number): number {
  for (let at = opening + 1; at < bytes.length; at++) {
    const byte = bytes[at]!
    if (byte === QUOTE) return at + 1
    if (byte < SPACE) break
    if (byte !== BACKSLASH) continue
    if (!isEscape(bytes, ++at)) break
  }
  return INVALID
}

function isEscape(bytes: Buffer, at: number): boolean {
  if (bytes[at] !== LOWER_U) return SHORT_ESCAPES.has(bytes[at]!)
  for (let digit = 1; digit <= 4; digit++) if (!HEX_DIGITS.has(bytes[at + digit]!)) return false
  return true
}

function numberEnd(bytes: Buffer, start: number): number {
  let at = bytes[start] === MINUS ? start + 1 : start
  at = bytes[at] === ZERO ? at + 1 : digitsEnd(bytes, at)
  if (at !== INVALID && bytes[at] === POINT) at = digitsEnd(bytes, at + 1)
  if (at === INVALID || (bytes[at] !== LOWER_E && bytes[at] !== UPPER_E)) return at
  return digitsEnd(bytes, bytes[at + 1] === PLUS || bytes[at + 1] === MINUS ? at + 2 : at + 1)
}

function digitsEnd(bytes: Buffer, start: number): number {
  let at = start
  while (isDigit(bytes[at])) at++
  return at > start ? at : INVALID
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= ZERO! && byte <= NINE!
}
