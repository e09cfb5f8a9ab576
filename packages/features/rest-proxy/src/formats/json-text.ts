/**
 * Cuts values out of valid JSON text. `JSON.parse` would round 64-bit numbers and reorder keys that look like numbers,
 * so keys and values of records pass through the REST Proxy as text.
 */
const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT, SPACE] =
  Buffer.from('"\\,:[]{} ')

/** Matches every text with white space between its tokens, and a few others. It is faster than a scan. */
const MAY_HAVE_SPACE = /[\t\n\r]|[,:{}[\]] | [,:{}[\]]|^ | $/

/** The text of each member of an object, by name. */
export function membersOf(object: string): ReadonlyMap<string, string> {
  const parts = partsOf(object)
  const members = new Map<string, string>()
  for (let index = 0; index < parts.length; index += 2)
    members.set(JSON.parse(parts[index]!) as string, parts[index + 1]!)
  return members
}

/** The text of each element of an array. For an object, names and values alternate. */
export function partsOf(container: string): readonly string[] {
  const parts: string[] = []
  let depth = 0
  let start = 0
  for (let index = 0; index < container.length; index++) {
    const code = container.charCodeAt(index)
    if (code === QUOTE) index = closingQuote(container, index)
    else if (code === OPEN_ARRAY || code === OPEN_OBJECT) start = ++depth === 1 ? index + 1 : start
    else if (code === CLOSE_ARRAY || code === CLOSE_OBJECT ? --depth === 0 : depth === 1 && isSeparator(code)) {
      const part = container.slice(start, index).trim()
      if (part !== '') parts.push(part)
      start = index + 1
    }
  }
  return parts
}

/** Removes the white space between tokens, so that the result has no line breaks. */
export function compact(json: string): string {
  if (!MAY_HAVE_SPACE.test(json)) return json
  let result = ''
  let start = 0
  for (let index = 0; index < json.length; index++) {
    const code = json.charCodeAt(index)
    if (code === QUOTE) index = closingQuote(json, index)
    else if (code <= SPACE!) {
      result += json.slice(start, index)
      start = index + 1
    }
  }
  return result + json.slice(start)
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

function isSeparator(code: number): boolean {
  return code === COMMA || code === COLON
}

function closingQuote(json: string, opening: number): number {
  let index = opening + 1
  while (index < json.length && json.charCodeAt(index) !== QUOTE) index += json.charCodeAt(index) === BACKSLASH ? 2 : 1
  return index
}
