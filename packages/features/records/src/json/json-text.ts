/** Works on valid JSON as text, because `JSON.parse` would round 64-bit numbers and reorder numeric keys. */
const [QUOTE, BACKSLASH, SPACE] = Buffer.from('"\\ ')

/** Matches every text with white space between its tokens, and a few others. It is faster than a scan. */
const MAY_HAVE_SPACE = /[\t\n\r]|[,:{}[\]] | [,:{}[\]]|^ | $/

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

function closingQuote(json: string, opening: number): number {
  let index = opening + 1
  while (index < json.length && json.charCodeAt(index) !== QUOTE) index += json.charCodeAt(index) === BACKSLASH ? 2 : 1
  return index
}
