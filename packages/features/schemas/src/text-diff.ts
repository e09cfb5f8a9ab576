/** Shows schemas to people: indented text, and the lines that differ between two texts. */
import { type Json, printJson, quoted } from './json/json-value.ts'
import { parseJsonInSteps } from './json/parse-json.ts'
import { SCHEMA_LIMITS } from './limits.ts'
import { attemptInSteps } from './rejection.ts'
import type { SchemaType } from './schema.ts'
import { complete, type Steps, walkAll } from './steps.ts'

export interface DiffLine {
  readonly change: 'same' | 'removed' | 'added'
  readonly text: string
}

/** If the changed parts are larger than this, they are shown as one replacement. */
const LINE_PAIRS_MAX = 2_000_000
const INDENT_MAX = 32

/** Indents the JSON of Avro and JSON Schema. Other text is returned unchanged, without its last line break. */
export function readableText(type: SchemaType, text: string): string {
  return complete(readableTextInSteps(type, text))
}

export function* readableTextInSteps(type: SchemaType, text: string): Steps<string> {
  if (type === 'PROTOBUF') return text.trimEnd()
  const json = yield* attemptInSteps(parseJsonInSteps(text, { nestingMax: SCHEMA_LIMITS.nesting }))
  return json.ok ? yield* indented(json.value, 0) : text.trimEnd()
}

function* indented(json: Json, depth: number): Steps<string> {
  const isNested = (item: Json): boolean => item instanceof Map || Array.isArray(item)
  const lines = (open: string, items: readonly string[], close: string): string => {
    const margin = `\n${'  '.repeat(Math.min(depth, INDENT_MAX))}`
    return `${open}${margin}  ${items.join(`,${margin}  `)}${margin}${close}`
  }
  if (json instanceof Map && json.size > 0) {
    const members = yield* walkAll(json, function* ([key, item]) {
      return `${quoted(key)}: ${yield* indented(item, depth + 1)}`
    })
    return lines('{', members, '}')
  }
  if (!Array.isArray(json)) return printJson(json)
  const items = yield* walkAll(json, (item) => indented(item, depth + 1))
  return items.length <= 3 && !json.some(isNested) ? `[${items.join(', ')}]` : lines('[', items, ']')
}

/** Every line of both texts, in order. A comma at the end of a line does not count as a change. */
export function diffLines(before: string, after: string): DiffLine[] {
  const [old, now] = [before.split('\n'), after.split('\n')]
  const [oldKeys, nowKeys] = [old, now].map((lines) => lines.map((line) => line.replace(/,$/, ''))) as [
    string[],
    string[],
  ]
  const shorter = Math.min(old.length, now.length)
  let [head, tail] = [0, 0]
  while (head < shorter && oldKeys[head] === nowKeys[head]) head++
  while (head + tail < shorter && oldKeys.at(-1 - tail) === nowKeys.at(-1 - tail)) tail++
  const middle = changes(oldKeys.slice(head, old.length - tail), nowKeys.slice(head, now.length - tail))
  const same = (count: number): DiffLine['change'][] => Array.from({ length: count }, () => 'same')
  let [oldIndex, nowIndex] = [0, 0]
  return [...same(head), ...middle, ...same(tail)].map((change) => {
    if (change !== 'added') oldIndex++
    return { change, text: (change === 'removed' ? old[oldIndex - 1] : now[nowIndex++]) ?? '' }
  })
}

/** Keeps a longest common subsequence. */
function changes(old: readonly string[], now: readonly string[]): DiffLine['change'][] {
  if (old.length * now.length > LINE_PAIRS_MAX) {
    return [...old.map(() => 'removed' as const), ...now.map(() => 'added' as const)]
  }
  const width = now.length + 1
  const table = new Uint16Array((old.length + 1) * width)
  const common = (row: number, column: number): number => table[row * width + column] ?? 0
  for (let row = old.length - 1; row >= 0; row--) {
    for (let column = now.length - 1; column >= 0; column--) {
      table[row * width + column] =
        old[row] === now[column]
          ? common(row + 1, column + 1) + 1
          : Math.max(common(row + 1, column), common(row, column + 1))
    }
  }
  const result: DiffLine['change'][] = []
  for (let [row, column] = [0, 0]; row < old.length || column < now.length;) {
    const removes = column === now.length || (row < old.length && common(row + 1, column) >= common(row, column + 1))
    const change = old[row] === now[column] ? 'same' : removes ? 'removed' : 'added'
    if (change !== 'added') row++
    if (change !== 'removed') column++
    result.push(change)
  }
  return result
}
