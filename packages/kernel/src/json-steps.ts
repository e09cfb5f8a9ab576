/** Encodes and decodes JSON with long arrays in steps, for `inSlices`. */

const ITEMS_PER_STEP = 200
const NEWLINE = 0x0a

/**
 * Pauses within a long array that is the value itself or one of its fields. If the value itself is such an array, each
 * step gets its own line, so that `parseInSteps` can pause too. The text is ordinary JSON.
 */
export function* stringifyInSteps(
  value: unknown,
  stringify: (part: unknown) => string = JSON.stringify,
): Generator<void, string> {
  if (isLong(value)) return `[\n${yield* itemsOf(value, ',\n', stringify)}\n]`
  if (typeof value !== 'object' || value === null || Array.isArray(value) || !Object.values(value).some(isLong))
    return stringify(value)
  let text = ''
  for (const [key, field] of Object.entries(value)) {
    if (field === undefined) continue
    const fieldText = isLong(field) ? `[${yield* itemsOf(field, ',', stringify)}]` : stringify(field)
    text += `${text === '' ? '' : ','}${JSON.stringify(key)}:${fieldText}`
  }
  return `{${text}}`
}

/** Parses the output of `stringifyInSteps`, or that of `JSON.stringify` without indentation. */
export function* parseInSteps(json: Buffer): Generator<void, unknown> {
  if (json[1] !== NEWLINE) return JSON.parse(json.toString())
  const items: unknown[] = []
  for (let start = 2, end = 0; (end = json.indexOf(NEWLINE, start)) >= 0; start = end + 1) {
    const line = json.toString('utf8', start, end)
    items.push(...(JSON.parse(`[${line.endsWith(',') ? line.slice(0, -1) : line}]`) as unknown[]))
    yield
  }
  return items
}

function isLong(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.length > ITEMS_PER_STEP
}

function* itemsOf(
  items: readonly unknown[],
  separator: string,
  stringify: (part: unknown) => string,
): Generator<void, string> {
  let text = ''
  for (let first = 0; first < items.length; first += ITEMS_PER_STEP) {
    text += (first === 0 ? '' : separator) + stringify(items.slice(first, first + ITEMS_PER_STEP)).slice(1, -1)
    yield
  }
  return text
}
