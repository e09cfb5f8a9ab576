/** Compatibility of the keywords that restrict a value: a reader may loosen them, but not tighten them. */
import { describeJson, JsonNumber } from '../json/json-value.ts'
import { compareNumbers, isMultiple } from './decimal.ts'
import { difference, type Difference, type Nested } from './differences.ts'
import type { BoundKeyword, CountKeyword, Subschema } from './subschema.ts'

function tightened(
  rule: string,
  reader: Subschema,
  keyword: string,
  read: string,
  written: string | undefined,
): Difference {
  const message = `The reader has ${keyword} ${read}, and the writer has ${written ?? 'none'}.`
  const remedy = `Remove ${keyword} from the reader${written === undefined ? '' : `, or keep it at ${written}`}.`
  return difference(rule, reader, message, remedy)
}

export function compareBounds(
  reader: Subschema,
  writer: Subschema,
  keywords: readonly (BoundKeyword | CountKeyword)[],
): Difference[] {
  return keywords.flatMap((keyword) => {
    const isLower = /^min|Min/.test(keyword)
    const [read, written] = [reader[keyword], writer[keyword]].map((bound) =>
      typeof bound === 'number' ? new JsonNumber(String(bound)) : bound,
    )
    if (read === undefined || (written && compareNumbers(read, written) * (isLower ? 1 : -1) <= 0)) return []
    const change = written === undefined ? 'ADDED' : isLower ? 'INCREASED' : 'DECREASED'
    const rule = `${keyword.replace(/[A-Z]/, '_$&').toUpperCase()}_${change}`
    return tightened(rule, reader, keyword, describeJson(read), written && describeJson(written))
  })
}

export function comparePatterns(reader: Subschema, writer: Subschema): Difference[] {
  const [read, written] = [reader.pattern?.source, writer.pattern?.source]
  if (read === undefined || read === written) return []
  if (written === undefined) return [tightened('PATTERN_ADDED', reader, 'pattern', describeJson(read), undefined)]
  return [tightened('PATTERN_CHANGED', reader, 'pattern', describeJson(read), describeJson(written))]
}

export function compareMultiples(reader: Subschema, writer: Subschema): Difference[] {
  const [read, written] = [reader.multipleOf, writer.multipleOf]
  if (read === undefined || (written && isMultiple(written, read))) return []
  const change = written === undefined ? 'ADDED' : isMultiple(read, written) ? 'EXPANDED' : 'CHANGED'
  return [
    tightened(`MULTIPLE_OF_${change}`, reader, 'multipleOf', describeJson(read), written && describeJson(written)),
  ]
}

export function compareEnums(reader: Subschema, writer: Subschema, nested: Nested): Difference[] {
  const written = [...(writer.allowed ?? [])]
  nested.spend(written.length)
  const missing = written.filter(([key]) => !reader.allowed?.has(key)).map(([, value]) => value)
  if (missing.length === 0) return []
  const rule = written.length - missing.length === reader.allowed?.size ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED'
  const message = `The reader does not allow the writer's values ${missing.slice(0, 10).map(describeJson).join(', ')}.`
  return [difference(rule, reader, message, 'Keep these values in the reader\'s "enum".')]
}
