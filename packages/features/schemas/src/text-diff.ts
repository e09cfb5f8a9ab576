/** Shows schemas to people: indented text, and the lines that differ between two texts. */
import { diffArrays } from 'diff/lib/diff/array.js'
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

/** A diff takes time in proportion to its lines times its edits. Beyond these limits, it shows one replacement. */
const EDITS_MAX = 1_000
const COMPARISONS_MAX = 10_000_000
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
  const keysOf = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/,$/, ''))
  let [oldIndex, nowIndex] = [0, 0]
  return changesBetween(keysOf(old), keysOf(now)).map((change) => {
    if (change !== 'added') oldIndex++
    return { change, text: (change === 'removed' ? old[oldIndex - 1] : now[nowIndex++]) ?? '' }
  })
}

function changesBetween(old: readonly string[], now: readonly string[]): DiffLine['change'][] {
  const shorter = Math.min(old.length, now.length)
  let [head, tail] = [0, 0]
  while (head < shorter && old[head] === now[head]) head++
  while (head + tail < shorter && old.at(-1 - tail) === now.at(-1 - tail)) tail++
  const [from, to] = [old.slice(head, old.length - tail), now.slice(head, now.length - tail)]
  const maxEditLength = Math.min(EDITS_MAX, Math.floor(COMPARISONS_MAX / (from.length + to.length)))
  const run = (change: DiffLine['change'], length: number) => Array.from({ length }, () => change)
  const middle = diffArrays(from, to, { maxEditLength })?.flatMap(({ added, removed, count }) =>
    run(added ? 'added' : removed ? 'removed' : 'same', count),
  )
  const replacement = [run('removed', from.length), run('added', to.length)].flat()
  return [...run('same', head), ...(middle ?? replacement), ...run('same', tail)]
}
