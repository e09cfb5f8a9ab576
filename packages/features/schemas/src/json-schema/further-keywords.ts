/**
 * Compatibility of the keywords that Confluent's model of a schema lacks. A reader may have one only if the writer is
 * known to satisfy it.
 */
import { describeJson } from '../json/json-value.ts'
import { holdsForSome, type Steps } from '../steps.ts'
import { conjunctsOf, possibleTypes } from './conjuncts.ts'
import { difference, isCompatible, type Difference, type Nested } from './differences.ts'
import { areSame } from './same-subschemas.ts'
import { hasFurtherKeywords, type Subschema } from './subschema.ts'
import { compareUnevaluated } from './unevaluated-rules.ts'

export function* compareFurtherKeywords(reader: Subschema, writer: Subschema, nested: Nested): Steps<Difference[]> {
  if (!hasFurtherKeywords(reader)) return []
  const conjuncts = conjunctsOf([writer], nested)
  const types = possibleTypes(conjuncts)
  const found: (readonly Difference[])[] = []
  const unchecked = (keyword: string, remedy: string): Difference[] => {
    const message = `The reader adds or changes "${keyword}", and the check cannot show that the writer's values satisfy it.`
    return [difference('UNCHECKED_KEYWORD_CHANGED', reader, message, remedy)]
  }
  const { format, content, unresolvedRef, propertyNames } = reader
  if (types.length === 0) return []
  if (unresolvedRef !== undefined && !conjuncts.some((each) => each.unresolvedRef === unresolvedRef)) {
    found.push(unchecked('$ref', `Register ${describeJson(unresolvedRef)}, and add a reference to it.`))
  }
  if (reader.if && !(yield* satisfiesCondition(reader, conjuncts, nested))) {
    found.push(unchecked('if', 'Keep the writer\'s "if", and only loosen "then" and "else".'))
  }
  if (types.includes('string')) {
    if (format !== undefined && !conjuncts.some((each) => each.format === format)) {
      found.push(unchecked('format', 'Keep the writer\'s "format", or remove it.'))
    }
    if (content !== undefined && !conjuncts.some((each) => each.content?.join() === content.join())) {
      const message =
        'The reader adds or changes "contentEncoding" or "contentMediaType", so strings get another meaning.'
      // Adding the keywords may only name what the strings already meant.
      const isChanged = conjuncts.some((each) =>
        each.content?.some((old, at) => old && content[at] && old !== content[at]),
      )
      const remedy = isChanged
        ? 'Keep the keywords, and add a new property.'
        : 'Confirm that the existing data has this form.'
      const change = difference('CONTENT_KEYWORD_CHANGED', reader, message, remedy)
      found.push([isChanged ? change : { ...change, isWarning: true }])
    }
  }
  if (types.includes('object')) {
    const narrows = function* (each: Subschema): Steps<boolean> {
      return !!propertyNames && !!each.propertyNames && (yield* nested.includes(propertyNames, each.propertyNames))
    }
    if (propertyNames && !nested.acceptsAnything(propertyNames) && !(yield* holdsForSome(conjuncts, narrows))) {
      found.push(unchecked('propertyNames', 'Keep the writer\'s "propertyNames", or loosen it.'))
    }
    found.push(yield* compareUnevaluated('PROPERTY', reader, writer, nested))
  }
  if (types.includes('array')) {
    found.push(
      yield* compareContains(reader, conjuncts, nested),
      yield* compareUnevaluated('ITEM', reader, writer, nested),
    )
  }
  return found.flat()
}

/** The writer must have the same condition, with branches that are at least as strict. */
function* satisfiesCondition(reader: Subschema, conjuncts: readonly Subschema[], nested: Nested): Steps<boolean> {
  const condition = reader.if as Subschema
  const accepts = function* (read: Subschema | undefined, written: Subschema | undefined): Steps<boolean> {
    if (read === undefined) return true
    return written === undefined ? nested.acceptsAnything(read) : isCompatible(yield* nested.compare(read, written))
  }
  if ((yield* accepts(reader.then, undefined)) && (yield* accepts(reader.else, undefined))) return true
  return yield* holdsForSome(conjuncts, function* ({ if: written, then, else: otherwise }) {
    if (written === undefined) return false
    const isSame =
      (yield* areSame(condition, written, nested)) ||
      ((yield* nested.includes(condition, written)) && (yield* nested.includes(written, condition)))
    return isSame && (yield* accepts(reader.then, then)) && (yield* accepts(reader.else, otherwise))
  })
}

function* compareContains(reader: Subschema, conjuncts: readonly Subschema[], nested: Nested): Steps<Difference[]> {
  const { contains: read, minContains: min = 1, maxContains: max } = reader
  if (read === undefined) return []
  const hasEnough = function* ({ contains: written, minContains = 1 }: Subschema): Steps<boolean> {
    return written !== undefined && minContains >= min && isCompatible(yield* nested.compare(read, written))
  }
  const hasFew = function* ({
    contains: written,
    maxContains = Infinity,
    maxItems = Infinity,
  }: Subschema): Steps<boolean> {
    if (max === undefined || maxItems <= max) return true
    return written !== undefined && maxContains <= max && (yield* nested.includes(written, read))
  }
  const found: Difference[] = []
  const remedy = 'Keep the writer\'s "contains", "minContains" and "maxContains", or loosen the counts.'
  if (min > 0 && !(yield* holdsForSome(conjuncts, hasEnough))) {
    const message = `The reader requires at least ${min} items that match its "contains", and the writer may have fewer.`
    found.push(difference('MIN_CONTAINS_INCREASED', reader, message, remedy))
  }
  if (!(yield* holdsForSome(conjuncts, hasFew))) {
    const message = `The reader allows at most ${max} items that match its "contains", and the writer may have more.`
    found.push(difference('MAX_CONTAINS_DECREASED', reader, message, remedy))
  }
  return found
}
